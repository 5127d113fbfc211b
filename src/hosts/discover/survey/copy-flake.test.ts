import { spawnSync } from "node:child_process";
import { chmodSync, mkdirSync, mkdtempSync, readFileSync, realpathSync, rmSync, symlinkSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { writeFiles } from "../../../../test/cli/snapshot-files.js";
import { ROOT } from "../../../../test/repository/root.js";
import { chooseConfiguration } from "../choose-configuration.js";
import { parseSurvey } from "./parse-survey.js";
import { SURVEY_SCRIPT } from "./script.js";

let folder: string;
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), "flake-"));
});
afterEach(() => rmSync(folder, { recursive: true, force: true }));

function survey(top = folder) {
  const functions = SURVEY_SCRIPT.slice(0, SURVEY_SCRIPT.indexOf("fact hostname"));
  const input = `${functions}${readFileSync(join(ROOT, "host/read/flake.sh"))}fact os nixos; copy_flake "$1"; echo end`;
  const said = parseSurvey(spawnSync("sh", ["-s", top], { input, encoding: "utf8" }).stdout);
  if (said === null) throw new Error("no survey");
  const names = (paths: Iterable<string>) => [...paths].map((path) => path.replace("/etc/nixos/", "")).sort();
  return { said, copied: names(said.files.keys()) };
}

const FLAKE = { "flake.nix": "{ outputs = _: import ./hosts/a; }\n", "flake.lock": '{ "version": 7 }\n' };

describe("The flake in /etc/nixos", () => {
  it("is copied with its lock and the files that it names, and describes the host", () => {
    writeFiles(folder, {
      ...FLAKE,
      "configuration.nix": "{ }\n",
      // biome-ignore lint/suspicious/noTemplateCurlyInString: This is Nix.
      "hosts/a/default.nix": '{ a = ../../motd; b = ./units; c = "${self}/issue"; d = ../../../outside; }\n',
      "hosts/a/units/one.yaml": "kind: Namespace\n",
      "hosts/a/notes.md": "Not named.\n",
      ".git/hooks.nix": "{ }\n",
      motd: "Hello.\n",
      issue: "",
    });
    const { said, copied } = survey();
    expect(copied).toEqual([
      "configuration.nix",
      "flake.lock",
      "flake.nix",
      "hosts/a/default.nix",
      "hosts/a/units/one.yaml",
      "issue",
      "motd",
    ]);
    expect(chooseConfiguration(said).files).toEqual([{ dialect: "nixos", at: "/etc/nixos/flake.nix" }]);
  });

  it.each([
    ["a secret", "password: hunter2\n", 0o644],
    ["a binary file", "a\0b", 0o644],
    ["a program", "#!/bin/sh\n", 0o755],
  ])("loses a whole directory that has %s, so that no system is built from a part", (_, text, mode) => {
    writeFiles(folder, {
      ...FLAKE,
      "hosts/a/default.nix": "{ a = ./units; }\n",
      "hosts/a/units/one.yaml": "kind: Namespace\n",
      "hosts/a/units/two.yaml": text,
    });
    chmodSync(join(folder, "hosts/a/units/two.yaml"), mode);
    const { said, copied } = survey();
    expect(copied).toEqual(["flake.lock", "flake.nix", "hosts/a/default.nix"]);
    expect(chooseConfiguration(said).files).toHaveLength(1);
  });

  it("is found through a link to its directory, and through one to flake.nix alone", () => {
    writeFiles(join(folder, "home"), FLAKE);
    mkdirSync(join(folder, "nixos"));
    symlinkSync(join(folder, "home/flake.nix"), join(folder, "nixos/flake.nix"));
    symlinkSync(join(folder, "home"), join(folder, "whole"));
    const [whole, linked] = [survey(join(folder, "whole")), survey(join(folder, "nixos"))];
    expect(whole.copied).toEqual(["flake.lock", "flake.nix"]);
    expect(linked.copied).toEqual(whole.copied);
    expect(whole.said.linkedFlake).toBeUndefined();
    expect(linked.said.linkedFlake).toBe(realpathSync(join(folder, "home/flake.nix")));
  });
});
