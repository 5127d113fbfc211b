import { execFileSync } from "node:child_process";
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { basename, join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { hostId } from "#model/index.js";
import { sessionsAnswering } from "../../../test/run/scripted-sessions.js";
import { askKubeVips } from "./kube-vip-manifests.js";

const IMAGE = "    image: example.org/kube-vip:v1.2.3\n";

it("The interface of kube-vip is read from its manifests, and nothing else from them", async () => {
  const root = mkdtempSync(join(tmpdir(), "manifests-"));
  onTestFinished(() => rmSync(root, { recursive: true }));
  const folder = join(root, "etc/kubernetes/manifests");
  mkdirSync(folder, { recursive: true });
  const texts = {
    "block.yaml": `    # - name: vip_interface\n    - name: port\n      value: "6443"\n    - name: vip_interface\n      value: "eth9"\n    - name: bgp_peerpass\n      value: secret\n${IMAGE}`,
    "flow.yml": `${IMAGE}    env: [{name: port, value: "1"}, {name: vip_interface, value: bond0.5}]\n`,
    "none.yaml": IMAGE,
    "other.yaml": "    image: example.org/kube-vip-cloud-provider:v1\n",
  };
  for (const [name, text] of Object.entries(texts)) writeFileSync(join(folder, name), text);
  const run = sessionsAnswering((_, script) =>
    execFileSync("sh", ["-c", script, "sh", root], { encoding: "utf8" }),
  );
  const found = await askKubeVips(run, hostId("s1"));
  expect(found.map(({ file, link }) => `${basename(file)} ${link}`)).toEqual([
    "block.yaml eth9",
    "flow.yml bond0.5",
    "none.yaml ",
  ]);
});
