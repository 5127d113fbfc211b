import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { need } from "#model/index.js";
import { edit } from "#workspace/index.js";
import { checkFiles, type Files, withFiles } from "../../../test/builders/plan-files.js";

const LEASED =
  "networking.useDHCP = lib.mkDefault true;\n  networking.interfaces.eth0.useDHCP = lib.mkDefault true;";
const ROUTE = "routes: { add: [10.50.0.0/16 via 10.0.0.1] }";
const STATIC = "dhcp: false, addresses: { add: [10.0.0.5/24] }";

/** A host with a generated module, one of its own, and one that other hosts may import too. */
function site(generated: string, own = ""): Files {
  return {
    "pointsman.yaml": `version: 1
name: site
hosts:
  n1: { os: nixos, configuration: [{ nixos: n1/default.nix }] }
  gw: { role: router, device: { links: { lan: [10.0.0.1/24] } } }
segments: { lan: { ports: [{ host: n1, link: eth0 }, { host: gw, link: lan }] } }
`,
    "shared.nix": "{\n  networking.enableIPv6 = true;\n}\n",
    "n1/hardware-configuration.nix": `{ lib, ... }: {\n  ${generated}\n}\n`,
    "n1/default.nix": `{
  imports = [ ../shared.nix ./hardware-configuration.nix ];
  networking.hostName = "n1";
  ${own}
}
`,
  };
}

/** The edited files, and the reasons of a refusal. */
function change(files: Files, entry: string): { edited: Files; refusals: readonly string[] } {
  const text = `version: 1\nchanges:\n  - { hosts: n1, ${entry} }\n`;
  return withFiles({ ...files, "change.yaml": text }, (folder) => {
    const from = { kind: "fleet", file: join(folder, "pointsman.yaml"), tree: null, nix: "never" } as const;
    const result = need(edit({ from, change: join(folder, "change.yaml") }));
    return {
      edited: Object.fromEntries(result.files.map(({ path, after }) => [path, after ?? ""])),
      refusals: result.refusals.map(({ message }) => message),
    };
  });
}

function errorsOf(files: Files): readonly string[] {
  return checkFiles(files).findings.flatMap(({ severity, rule }) => (severity === "error" ? rule : []));
}

describe("A route on a NixOS interface with DHCP", () => {
  const route = (more: string): string =>
    `networking.interfaces.eth0.ipv4.routes = [ ${more} { address = "10.50.0.0"; prefixLength = 16; via = "10.0.0.1"; } ];`;

  it("fails at boot, unless its gateway is reached without the lease, or networkd waits for that", () => {
    expect(errorsOf(site(LEASED, route("")))).toEqual(["boot-refused"]);
    expect(errorsOf(site(LEASED, route('{ address = "10.0.0.1"; prefixLength = 32; }')))).toEqual([]);
    expect(errorsOf(site(LEASED, `${route("")} networking.useNetworkd = true;`))).toEqual([]);
  });

  it.each([
    ["names the interface", LEASED],
    ["names no interface", "networking.useDHCP = lib.mkDefault true;"],
  ])("is written on-link into the host's own module, if the generated one %s", (_, generated) => {
    const { edited } = change(site(generated), ROUTE);
    expect(edited).toEqual({ "n1/default.nix": expect.stringContaining('options.onlink = "";') });
    expect(errorsOf({ ...site(generated), ...edited })).toEqual([]);
  });

  it("is not on-link if a static address reaches its gateway", () => {
    const address =
      'networking.interfaces.eth0.ipv4.addresses = [ { address = "10.0.0.5"; prefixLength = 24; } ];';
    const { edited } = change(site(LEASED, address), ROUTE);
    expect(edited).toEqual({ "n1/default.nix": expect.stringContaining('via = "10.0.0.1"; }') });
  });
});

describe("`dhcp: false` without a snapshot", () => {
  it("takes the address and the gateway of its entry, and overrides the generated default", () => {
    expect(change(site(LEASED), `${STATIC}, gateway: 10.0.0.1`).edited).toEqual({
      "n1/default.nix": expect.stringMatching(/^(?=.*eth0.useDHCP = false)(?=.*"10.0.0.5")(?=.*"10.0.0.1")/s),
    });
  });

  it.each([STATIC, "dhcp: false, gateway: 10.0.0.1"])("is refused with only `%s`", (entry) => {
    expect(change(site(LEASED), entry).refusals[0]).toContain("Cannot make the lease of `eth0` static");
  });
});
