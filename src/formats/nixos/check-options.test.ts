import { describe, expect, it } from "vitest";
import { hostId, type Issue } from "#model/index.js";
import { readNixos } from "./index.js";

/** The issues of the first text; each is an entry of the host. */
function issuesOf(texts: readonly string[], nixos?: string): readonly Issue[] {
  const files = new Map(texts.map((text, index) => [`${index}.nix`, `{ ${text} }`]));
  const entries = [...files.keys()].map((path) => ({ dialect: "nixos" as const, path }));
  const versions = nixos === undefined ? {} : { nixos };
  const host = { id: hostId("a"), os: "nixos", versions, ports: [], entries } as const;
  return readNixos({ read: (path) => files.get(path) ?? null, list: () => [], host }, "0.nix").issues;
}

const codesOf = (texts: readonly string[], nixos?: string): string =>
  issuesOf(texts, nixos)
    .map(({ code }) => code.replace("nixos/", ""))
    .join();
const SYSTEM = 'system.stateVersion = "24.05";';
const flake = (branch: string): string => `inputs.nixpkgs.url = "github:NixOS/nixpkgs/${branch}";
  outputs = { nixpkgs, ... }: { nixosConfigurations.a = nixpkgs.lib.nixosSystem { modules = [ { networking.site = 1; } ]; }; };`;

describe("An option that NixOS does not have", () => {
  it.each([
    ["networking.defaultGatway", "`defaultGateway`?"],
    ["networking.gateway", "`defaultGateway`?"],
    ["networking.vlan.a.id", "`vlans`?"],
    ["networking.firewall.allowedTcpPorts", "`allowedTCPPorts`?"],
    ["networking.firewall.interfaces.eth0.allowedTCPPort", "`allowedTCPPorts`?"],
    ["networking.networkManager.enable", "`networkmanager`?"],
    ["networking.networkmanager.enabled", "`enable`?"],
    ["networking.dhcpcd.enabel", "`enable`?"],
    ["networking.nftables.rulesets", "`ruleset`?"],
    ["networking.nat.site", "Check the spelling"],
    ["networking.wicd.enable", "Remove it"],
    ["networking.interfaces.eth0.subnetMask", "`prefixLength`"],
    ["services.k3s.nodeIp", "`nodeIP`?"],
    ["services.k3s.docker", "Remove it"],
    ["boot.kernel.sysctls", "`sysctl`?"],
    ["systemd.networkd.enable", "`network`?"],
  ])("is an error: %s", (option, hint) => {
    const found = issuesOf([`${option} = 1;`]).map((issue) => [issue.severity, issue.code, issue.hint]);
    expect(found).toEqual([["error", "nixos/no-such-option", expect.stringContaining(hint)]]);
  });

  it.each([
    ["in a part of a system", ["networking.site = 1;"], undefined, "unknown-option"],
    ["that is a word of its own", ["networking.vxlans.a = 1;"], undefined, "unknown-option"],
    ["in a whole system", [`${SYSTEM} networking.site = 1;`], undefined, "no-such-option"],
    ["in a flake of a listed release", [flake("nixos-25.11")], undefined, "no-such-option"],
    ["in a flake that follows the main branch", [flake("nixos-unstable")], undefined, "unknown-option"],
    ["of a later release", ["services.k3s.site = 1;"], "27.05.1", "unknown-option"],
    ["as a slip in a later release", ["services.k3s.nodeIp = 1;"], "27.05.1", "no-such-option"],
    ["of a listed release", ["services.k3s.site = 1;"], "26.05.1", "no-such-option"],
    ["of an old release", ["services.k3s.docker = true;"], "21.11", ""],
    ["of another entry", ["networking.nat.site = 1;", "options.networking.nat.site = { };"], undefined, ""],
    ["of an unknown module", ["services.k3s.site = 1;", "imports = [ ./no.nix ];"], undefined, ""],
    [
      "of unknown options",
      ["networking.nat.site = 1;", "options.networking = import ./no.nix;"],
      undefined,
      "",
    ],
    ["without the check", ["_module.check = false; networking.nat.site = 1;"], undefined, ""],
    ["beside listed ones", ["boot.kernel.sysfs = 1; systemd.oomd.enable = true;"], undefined, ""],
    ["of NixOps", ["networking.useDHCP = false; network = 1;"], undefined, "unknown-option"],
  ])("is checked against the host's release and modules: %s", (_, texts, nixos, codes) => {
    expect(codesOf(texts, nixos)).toBe(codes);
  });

  it.each([
    'networks.a = { name = "eth0"; adress = [ ]; }',
    'networks.a = { name = "eth0"; networkConfig.Adress = "10.0.0.1/24"; }',
    'netdevs.a = { netdevConfig = { Name = "br0"; Kind = "bridge"; }; bridgConfig.STP = true; }',
  ])("is an error in a unit of networkd: %s", (unit) => {
    expect(codesOf([`systemd.network.${unit};`])).toContain("no-such-option");
  });
});

describe("A value that NixOS refuses", () => {
  it.each([
    ["networking.firewall.allowedTCPPorts = [ 70000 ];", "an integer from 0 to 65535"],
    ['networking.firewall.checkReversePath = "off";', "`true` or `false` or `strict` or `loose`"],
    ['networking.hostId = "abc";', "eight hexadecimal digits"],
    ['networking.hosts."10.0.0.1" = "a";', "a list"],
    ['networking.nftables.enable = "yes";', "a boolean"],
    ['services.k3s.disable = "traefik";', "a list"],
    ["services.k3s.extraFlags = { };", "a string or a list"],
    [
      'services.k3s = { enable = true; role = "agent"; clusterInit = true; };',
      "`services.k3s.clusterInit` cannot be set",
    ],
  ])("is an error: %s", (text, expected) => {
    const errors = issuesOf([text]).filter(({ severity }) => severity === "error");
    expect(errors.map(({ message }) => message)).toEqual([expect.stringContaining(expected)]);
  });
});
