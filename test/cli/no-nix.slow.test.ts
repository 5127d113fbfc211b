import { existsSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { delimiter, join } from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { runHere } from "./in-process.js";

const folder = mkdtempSync(join(tmpdir(), "pointsman-no-nix-"));
const called = join(folder, "called");

const FLAKE = `{ outputs = { nixpkgs, ... }: {
  nixosConfigurations.a = nixpkgs.lib.nixosSystem { modules = [ ./a.nix ]; };
}; }`;
const MODULE = `{
  networking.useDHCP = false;
  networking.interfaces.e0.ipv4.addresses = [ { address = "10.0.0.2"; prefixLength = 24; } ];
}
`;
const FILES = {
  "pointsman.yaml":
    "version: 1\nname: f\nsegments: { lan: { ports: [{ host: a, link: e0 }] } }\nhosts:\n  a: { os: nixos, ssh: a, configuration: [{ nixos: flake.nix }] }\n",
  "nix-instantiate": `#!/bin/sh\n: >'${called}'\nexit 1\n`,
  "change.yaml": "version: 1\nchanges: [{ hosts: a, prefix: 16 }]\n",
  "old/flake.nix": FLAKE,
  "old/a.nix": MODULE,
  "new/flake.nix": FLAKE,
  "new/a.nix": MODULE.replace("{\n", '{\n  networking.localCommands = "tune-nic e0";\n'),
};

beforeAll(() => {
  for (const tree of ["old", "new"]) mkdirSync(join(folder, tree));
  for (const [path, text] of Object.entries(FILES)) writeFileSync(join(folder, path), text, { mode: 0o755 });
});

afterAll(() => rmSync(folder, { recursive: true, force: true }));

async function runsNix(line: string): Promise<boolean> {
  rmSync(called, { force: true });
  const words = `${line} --fleet pointsman.yaml`.split(" ");
  const { code, stdout, stderr } = await runHere(folder, words, {
    PATH: `${folder}${delimiter}${process.env["PATH"]}`,
  });
  expect(code, stdout + stderr).toBe(0);
  return existsSync(called);
}

describe.each(["--change change.yaml", "--to new --guarded"])("A plan with `%s`", (target) => {
  it("runs nix, and so does `prove` unless it has `--no-nix`", async () => {
    expect(await runsNix(`plan --from old ${target} -o plan.json`)).toBe(true);
    expect(await runsNix("prove plan.json")).toBe(true);
    expect(await runsNix("prove plan.json --no-nix")).toBe(false);
  });

  it("keeps `--no-nix` for the commands that read its files again", async () => {
    expect(await runsNix(`plan --from old ${target} --no-nix -o plan.json --runbook runbook.md`)).toBe(false);
    expect(await runsNix("prove plan.json")).toBe(false);
    expect(await runsNix("show plan.json --verbose")).toBe(false);
  });
});
