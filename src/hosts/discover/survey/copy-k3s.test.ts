import { spawnSync } from "node:child_process";
import { describe, expect, it } from "vitest";
import { withFiles } from "../../../../test/builders/plan-files.js";
import { writeFiles } from "../../../../test/cli/snapshot-files.js";
import { COPY_K3S } from "./copy-k3s.js";

describe("The files of k3s that a survey copies", () => {
  it("are all those referenced by its unit and configuration", () => {
    const wanted = {
      "etc/systemd/system/k3s.service":
        "[Service]\nEnvironmentFile=-ROOT/default/%N\nExecStartPre=/bin/sh -c true\nExecStart=/usr/local/bin/k3s \\\n\tserver \\\n\t'--config' \\\n\t'ROOT/k3s/own.yaml' \\\n",
      "etc/systemd/system/k3s.service.d/a.conf": "[Service]\nEnvironmentFile=ROOT/site.env\n",
      "etc/systemd/system/k3s.service.env": "",
      "etc/default/k3s": "",
      "etc/site.env": "K3S_CONFIG_FILE=ROOT/other.yml\n# K3S_CONFIG_FILE=ROOT/unused.yaml\n",
      "etc/other.yml": "",
      "etc/k3s/own.yaml": "",
      "etc/k3s/own.yaml.d/a.yml": "",
      "etc/rancher/k3s/config.yaml.d/a.yaml": "",
      "etc/rancher/rke2/config.yaml.d/b.YML": "",
    };
    const files = { ...wanted, "etc/unused.yaml": "", "etc/k3s/own.yaml.d/a.bak": "" };
    const copied = withFiles({}, (folder) => {
      const here = (text: string): string => text.replace(/\/etc|ROOT/g, `${folder}/etc`);
      writeFiles(folder, Object.fromEntries(Object.entries(files).map(([path, text]) => [path, here(text)])));
      const input = `copy() { for file do [ ! -f "$file" ] || echo "$file"; done; }\n${here(COPY_K3S)}`;
      return spawnSync("sh", [], { input, encoding: "utf8" }).stdout.replaceAll(`${folder}/`, "");
    });
    expect(copied.trim().split("\n").sort()).toEqual(Object.keys(wanted).sort());
  });
});
