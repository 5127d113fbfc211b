import { describe, expect, it } from "vitest";
import { planChangeFile } from "./builders/plan-change-file.js";
import { checkFiles, planFiles } from "./builders/plan-files.js";
import { evaluate, type Files, open } from "./rule-files/fleets.js";

const FLEET = `version: 1
name: t
hosts:
  a: { os: nixos, configuration: [{ nixos: flake.nix }] }
  r: { role: router, device: { links: { lan: [10.0.0.8/24, 10.0.0.9/24], far: [10.9.0.1/24] } } }
segments:
  lan: { ports: [{ host: a, link: eth0 }, { host: r, link: lan }] }
`;

const flake = (branch: string, ...modules: readonly string[]): string =>
  `{ inputs.nixpkgs.url = "github:NixOS/nixpkgs/nixos-${branch}"; outputs = { nixpkgs, ... }: {
    nixosConfigurations.a = nixpkgs.lib.nixosSystem { modules = [
      ${modules.map((options) => `({ config, lib, ... }: { ${options} })`).join("\n")}
    ]; }; }; }`;

const site = (branch: string, ...modules: readonly string[]): Files => ({
  "pointsman.yaml": FLEET,
  "flake.nix": flake(branch, ...modules),
  "change.yaml": "version: 1\nchanges: [{ hosts: a, gateway: 10.0.0.8 }]\n",
});

const nic = (length: number | string, route = ""): string =>
  `networking.interfaces.eth0.ipv4 = { addresses = [{ address = "10.0.0.1"; prefixLength = ${length}; }]; routes = [${route}]; };`;
const GATEWAY = 'networking.defaultGateway = "10.0.0.9";';
const ON_ETH0 = 'networking.defaultGateway.interface = "eth0";';
const ROUTED = nic(32, '{ address = "10.0.0.9"; prefixLength = 32; }');

const verdictOf = (files: Files) => evaluate(files, { "a 10.9.0.1": "" })["a 10.9.0.1"];
const warns = (files: Files): boolean =>
  open(files).network.issues.some(({ code }) => code === "nixos/ignored-gateway");

function outcomeOf(files: Files): string {
  const planned = planChangeFile(files);
  return typeof planned === "string" ? planned : planned.outcome.kind;
}

describe("A gateway that only a route makes on-link", () => {
  it.each([
    ["25.11", "", "delivered", false],
    ["26.05", "", "lost", true],
    ["26.05", ON_ETH0, "delivered", false],
    ["unstable", "", "delivered", true],
    ["unstable", 'system.stateVersion = "26.05";', "lost", true],
    ["26.05", "networking.interfaces.eth0.ipv6.addresses = config.secret.addresses;", "lost", true],
    ["26.05", "imports = [ ./gone.nix ];", "unknown", false],
  ])("on %s with `%s` gives %s", (branch, more, verdict, isWarned) => {
    const files = site(branch, ROUTED, GATEWAY, more);
    expect([verdictOf(files), warns(files)]).toEqual([verdict, isWarned]);
  });

  it.each([
    ["26.05", "25.11", "delivered"],
    ["25.11", "unstable", "delivered"],
    ["26.05", "unstable", "lost"],
  ])("on %s beside %s gives a warning and %s", (branch, other, verdict) => {
    const input = `{ inputs.other.url = "github:NixOS/nixpkgs/nixos-${other}";`;
    const files = { ...site(branch), "flake.nix": flake(branch, ROUTED, GATEWAY).replace("{", input) };
    expect([verdictOf(files), warns(files)]).toEqual([verdict, true]);
  });

  it("stops the upgrade to 26.05", () => {
    const { outcome } = planFiles({
      "pointsman.yaml": FLEET,
      "before/flake.nix": flake("25.11", ROUTED, GATEWAY),
      "after/flake.nix": flake("26.05", ROUTED, GATEWAY),
    });
    expect(outcome.kind).toBe("refused");
  });
});

describe("On NixOS 26.05, a gateway", () => {
  it("is lost with a route that the kernel rejects in its unit", () => {
    const rejected = nic(24, '{ address = "10.5.0.0"; prefixLength = 24; via = "10.6.0.1"; }');
    expect(verdictOf(site("25.11", rejected, GATEWAY))).toBe("delivered");
    expect(verdictOf(site("26.05", rejected, GATEWAY))).toBe("lost");
  });

  it("is still an error if it is mistyped", () => {
    const { findings } = checkFiles(site("26.05", nic(24), GATEWAY.replace("0.9", "1.9")));
    expect(findings).toContainEqual(
      expect.objectContaining({ rule: "next-hop-not-onlink", severity: "error" }),
    );
  });

  it("runs no command without an address of its family", () => {
    const files = site("26.05", nic(24), 'networking.defaultGateway6 = "fe80::1";');
    expect(checkFiles(files).findings.map(({ severity, code }) => `${severity} ${code}`)).toEqual([
      "warning nixos/ignored-gateway",
    ]);
  });

  it("may be in a subnet that is not known", () => {
    expect(warns(site("26.05", nic("config.secret.length"), GATEWAY))).toBe(false);
  });
});

describe.each(["25.11", "26.05"])("A new gateway on %s", (branch) => {
  it("is proved if one module has the address and another the interface", () => {
    expect(outcomeOf(site(branch, nic(24), GATEWAY, ON_ETH0))).toBe("proved");
  });

  it("is proved with a new subnet", () => {
    const change = "{ hosts: a, renumber: { from: 10.0.0.0/24, to: 10.1.0.0/24 }, gateway: 10.1.0.9 }";
    const files = {
      ...site(branch, nic(24), GATEWAY),
      "pointsman.yaml": FLEET.replace("10.0.0.8", "10.1.0.9"),
      "change.yaml": `version: 1\nchanges: [${change}]`,
    };
    expect(outcomeOf(files)).toBe("proved");
  });

  it.each([
    ["gateway", "proved"],
    ["targetHost", "unknown"],
  ])("in the repository's own `deployment.%s` is %s", (name, outcome) => {
    const own = `options.deployment.${name} = lib.mkOption { };`;
    const used = `deployment.${name} = "10.0.0.9"; networking.defaultGateway = config.deployment.${name};`;
    expect(outcomeOf(site(branch, nic(24), own, used))).toBe(outcome);
  });
});
