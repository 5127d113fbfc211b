import { spawnSync } from "node:child_process";
import { mkdirSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, it, vi } from "vitest";
import type { ConfigurationTree } from "#model/index.js";
import { openFolderTree } from "./folder-tree.js";
import { buildNixosReader } from "./read-nixos-file.js";

const HAS_NIX = spawnSync("nix-instantiate", ["--version"]).status === 0;
/** `fromTOML` is beyond the static reader, on purpose. */
const COMPUTED = `{ lib, ... }: {
  networking.interfaces.eth0.ipv4.addresses = [ {
    address = "10.0.0.7"; prefixLength = (builtins.fromTOML "a = 24").a;
  } ];
}
`;
let folder: string;

beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), "pointsman-modules-"));
  mkdirSync(join(folder, "h1"));
  mkdirSync(join(folder, "temporary"));
  vi.stubEnv("TMPDIR", join(folder, "temporary"));
});
afterEach(() => {
  vi.unstubAllEnvs();
  rmSync(folder, { recursive: true, force: true });
});

function tree(text: string): ConfigurationTree {
  writeFileSync(join(folder, "h1", "networking.nix"), text);
  const opened = openFolderTree(folder);
  if (!opened.ok) throw new Error(opened.error.message);
  return opened.value;
}

function unknowns(use: "auto" | "never", from: ConfigurationTree): readonly string[] {
  const read = buildNixosReader(use)(from, "h1/networking.nix");
  return read.issues.filter(({ severity }) => severity === "unmodelled").map(({ code }) => code);
}

describe("A module that is not literal", () => {
  // If nix is missing, read-evaluated.property.tools.test.ts reports it, and fails in continuous integration.
  it.skipIf(!HAS_NIX)("has the same rules with and without nix", () => {
    const options = `
  services = { openssh = { enable = true; ports = [ 2222 ]; }; samba.openFirewall = true; };
  networking.nat = { enable = true; internalIPs = [ "10.1.0.0/24" ]; };
  networking.firewall = { interfaces.eth0.allowedTCPPorts = [ 80 ]; extraCommands = "iptables -P FORWARD DROP"; };
}`;
    const from = tree(COMPUTED.replace(/\}\n$/, options));
    const rulesBy = (use: "auto" | "never"): unknown =>
      buildNixosReader(use)(from, "h1/networking.nix").rules?.map(({ text }) => text);
    expect(unknowns("auto", from)).toEqual([]);
    expect(rulesBy("auto")).toContain("-p tcp --dport 2222 -j nixos-fw-accept");
    expect(rulesBy("auto")).toEqual(rulesBy("never"));
  });

  it("is evaluated by nix if installed, from a directory or any other file tree", () => {
    const onDisk = tree(COMPUTED);
    const elsewhere: ConfigurationTree = { read: onDisk.read, list: onDisk.list };
    const expected = HAS_NIX ? [] : ["nixos/unknown-value"];
    expect(unknowns("auto", onDisk)).toEqual(expected);
    expect(unknowns("auto", elsewhere)).toEqual(expected);
    expect(readdirSync(tmpdir()), "the private store is removed").toEqual([]);
  });

  // If nix is missing, read-evaluated.property.tools.test.ts reports it, and fails in continuous integration.
  it.skipIf(!HAS_NIX)("is read without nix if nix needs more than 1 GiB", () => {
    const doubled = `builtins.stringLength (builtins.foldl' (text: _: text + text) "x" (builtins.genList (n: n) 40))`;
    const from = tree(COMPUTED.replace(/\(builtins.fromTOML.*\).a/, doubled));
    expect(buildNixosReader("auto")(from, "h1/networking.nix").issues.at(-1)).toMatchObject({
      code: "nixos/not-evaluated",
      message: "`nix-instantiate` needs more than 1024 MiB of memory to evaluate the module.",
      hint: "Check for an infinitely growing list or string. The module was read without Nix, and unknown values are reported separately.",
    });
  });

  it("stays partly unknown if nix is disabled", () => {
    expect(unknowns("never", tree(COMPUTED))).toEqual(["nixos/unknown-value"]);
  });

  it("keeps the static result if nix fails", () => {
    const read = buildNixosReader("auto")(
      tree(COMPUTED.replace("lib, ...", "lib, missing, ...").replace('"a = 24"', "missing")),
      "h1/networking.nix",
    );
    expect(read.issues.some(({ severity }) => severity === "unmodelled")).toBe(true);
    expect(read.issues.map(({ code }) => code).includes("nixos/not-evaluated")).toBe(HAS_NIX);
  });
});
