import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, describe, expect, it } from "vitest";
import { guardedStepsOf, type PlanFile } from "#plan/file/index.js";
import { runHere } from "./in-process.js";
import { snapshotFiles, writeFiles } from "./snapshot-files.js";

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

describe("A new route on an interface that has only a lease", () => {
  const site = join(folder, "leased");
  const live = Object.entries(snapshotFiles()).map(([path, text]) => [
    `live/${path}`,
    path.includes("/h1/")
      ? text
          .replace('"local": "10.0.0.1",', '$& "dynamic": true,')
          .replace('"dst": "default",', '$& "protocol": "dhcp",')
      : text,
  ]);

  async function planRoute(route: string, ...options: readonly string[]): Promise<string> {
    writeFiles(site, {
      ...Object.fromEntries(live),
      "pointsman.yaml": `version: 1
name: f
segments: { main: { ports: [{ host: h1, link: e0 }, { host: h2, link: e0 }, { host: r1, link: e0 }] } }
hosts:
  h1: { role: node, os: nixos, configuration: [{ nixos: h1.nix }] }
  h2: { role: node, os: nixos, configuration: [{ nixos: h2.nix }] }
  r1: { role: router }
`,
      "h1.nix": "{\n  networking.interfaces.e0.useDHCP = true;\n}\n",
      "h2.nix": MODULE,
      "change.yaml": `version: 1\nchanges: [{ hosts: h1, routes: { add: [${route}] } }]\n`,
    });
    const { stdout, stderr } = await runHere(site, [
      "plan",
      "--no-nix",
      "--change",
      "change.yaml",
      ...options,
    ]);
    return (stdout + stderr).replace(/\s+/g, " ");
  }

  it.each([
    ["harmless", "10.50.0.0/16 via 10.0.0.3", /^Proved/],
    ["harmful", "10.9.0.0/24 via 10.0.0.2", /^Refused/],
  ])("is unknown from files, and the live state shows it to be %s", async (_, route, verdict) => {
    expect(await planRoute(route)).toMatch(
      /^Unknown: .* routes that depend on a DHCP lease on h1.*--refresh/,
    );
    expect(await planRoute(route, "--fleet", "pointsman.yaml", "--snapshot", "live")).toMatch(verdict);
  });
});
