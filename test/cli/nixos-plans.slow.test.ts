import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, describe, expect, it } from "vitest";
import { guardedStepsOf, type PlanFile } from "#plan/file/index.js";
import { runHere } from "./in-process.js";
import { writeFiles } from "./snapshot-files.js";

const folder = mkdtempSync(join(tmpdir(), "pointsman-nixos-"));
afterAll(() => rmSync(folder, { recursive: true, force: true }));

const FLEET = `version: 1
name: f
segments: { lan: { ports: [{ host: a, link: e0 }] } }
hosts:
  a: { os: nixos, ssh: a, configuration: [{ nixos: hosts/a.nix }] }
`;
const MODULE = `{
  networking.useDHCP = false;
  networking.nameservers = [ "10.0.0.53" ];
  networking.interfaces.e0.ipv4.addresses = [ { address = "10.0.0.2"; prefixLength = 24; } ];
}
`;
const ADDRESS = MODULE.replace("24; }", '24; } { address = "10.1.0.2"; prefixLength = 24; }');
const DNS = MODULE.replace("10.0.0.53", "10.0.0.54");

function lockOf(rev: string, indent = 0): string {
  const nodes = { nixpkgs: { locked: { rev, narHash: `sha256-${rev}` } }, root: {} };
  return JSON.stringify({ nodes, root: "root", version: 7 }, null, indent);
}

async function plan(module: string, lock: string, ...options: readonly string[]) {
  writeFiles(folder, {
    "pointsman.yaml": FLEET,
    "old/hosts/a.nix": MODULE,
    "old/flake.lock": lockOf("aaaaaaa"),
    "new/hosts/a.nix": module,
    "new/flake.lock": lock,
  });
  const words = "plan --fleet pointsman.yaml --no-nix --from old --to new -o plan.json".split(" ");
  const { code, stdout } = await runHere(folder, [...words, ...options]);
  const read = (): PlanFile => JSON.parse(readFileSync(join(folder, "plan.json"), "utf8"));
  return { code, text: stdout.replace(/\s+/g, " "), read };
}

describe("A flake.lock above a host's modules", () => {
  it.each([
    ["proved", ADDRESS, []],
    ["guarded", DNS, ["--guarded"]],
  ])("has its new input named by a %s plan", async (_, module, options) => {
    const { code, text } = await plan(module, lockOf("bbbbbbb"), ...options);
    expect({ code, text }).toEqual({
      code: 0,
      text: expect.stringMatching(/nixpkgs`? from aaaaaaa to bbbbbbb/),
    });
    expect(text).not.toContain("Proved safe");
  });

  it("is no caveat if only its white space changes", async () => {
    expect((await plan(ADDRESS, lockOf("aaaaaaa", 2))).text).toContain("Proved safe");
  });
});

it("A guarded step checks that a NixOS host has taken up its new DNS server", async () => {
  const { read } = await plan(DNS, lockOf("aaaaaaa"), "--guarded");
  expect(guardedStepsOf(read())[0]?.checks).toEqual([expect.stringMatching(/resolv\.conf.* 10\.0\.0\.54$/)]);
});
