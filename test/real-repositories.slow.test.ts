import { describe, expect, it } from "vitest";
import { hostId } from "#model/index.js";
import { formatIp } from "#model/ip/index.js";
import { planChangeFile } from "./builders/plan-change-file.js";
import { checkFiles, planFiles } from "./builders/plan-files.js";
import { ENABLED, evaluate, type Files, open, stanza, uci, withProxmox } from "./rule-files/fleets.js";

const SYSTEMS = { nixos: "nixos", uci: "openwrt", ifupdown: "proxmox" } as Files;

/** Host `a` with this file, beside `b` (10.0.0.2) and a router (10.0.0.9) that also has 10.9.0.1. */
function site(format: string, file: string, text: string): Files {
  return {
    "pointsman.yaml": `version: 1
name: t
hosts:
  a: { os: ${SYSTEMS[format] ?? "debian"}, configuration: [{ ${format}: ${file} }] }
  b: { os: debian, configuration: [{ ifupdown: b }] }
  r: { role: router, device: { links: { lan: [10.0.0.9/24], far: [10.9.0.1/24] } } }
segments:
  lan: { ports: [{ host: a, link: eth0 }, { host: b, link: eth0 }, { host: r, link: lan }] }
`,
    b: stanza("eth0", "10.0.0.2"),
    [file]: text,
  };
}

const address = (value = '"10.0.0.1"'): string =>
  `networking.useDHCP = false; networking.interfaces.eth0.ipv4.addresses = [{ address = ${value}; prefixLength = 24; }];`;
const nixModule = (options: string): Files => site("nixos", "a.nix", `{ lib, inputs, ... }: { ${options} }`);
const outputs = (value: string): Files =>
  site("nixos", "flake.nix", `{ outputs = { nixpkgs, other, ... }: ${value}; }`);
const flake = (options: string): Files =>
  outputs(
    `{ nixosConfigurations.a = nixpkgs.lib.nixosSystem { modules = [ ({ lib, ... }: { ${options} }) ]; }; }`,
  );

function expectFlows(files: Files, flows: Files): void {
  expect(evaluate(files, flows)).toEqual(flows);
}

const issuesOf = (files: Files): readonly string[] =>
  open(files).network.issues.map(({ severity, code }) => `${severity} ${code}`);

describe.each([
  ["an unread import", flake(`imports = [ other.nixosModules.app ]; ${address()}`)],
  [
    "an unread import and a sysctl",
    flake(`imports = [ ./gone.nix ]; boot.kernel.sysctl."net.ipv4.ip_forward" = 1; ${address()}`),
  ],
  [
    "its addresses in an unread import",
    nixModule("imports = [ inputs.site.lan ]; networking.useDHCP = false;"),
  ],
  ["nothing but an unread import", nixModule("imports = [ /etc/site.nix ];")],
  ["a system that is not found", outputs("other.lib.mkFlake { }")],
])("A host with %s", (_, files) => {
  it("may have any free address, and leaves its neighbours known", () => {
    expectFlows(files, {
      "b 10.0.0.9": "delivered",
      "b 10.0.0.1": "unknown",
      "b 10.0.0.77": "unknown",
      "a 10.0.0.9": "unknown",
    });
    expect(open(files).network.assumptions.join()).toContain("unknown settings of `a`");
  });

  it("is not said to use DHCP", () => {
    expect(issuesOf(files)).not.toContain("unmodelled boot/dynamic-address");
  });

  it("gets no proved plan", () => {
    const result = planChangeFile({
      ...files,
      "change.yaml": "version: 1\nchanges: [{ hosts: a, gateway: 10.0.0.9 }]\n",
    });
    expect(result).not.toMatchObject({ outcome: { kind: "proved" } });
  });
});

describe("The Nix evaluator", () => {
  const OPTIONAL = `imports = lib.optional (builtins.pathExists ./local.nix) ./local.nix; ${address()}`;

  it("knows that a file is missing only in a flake", () => {
    expectFlows(flake(OPTIONAL), { "b 10.0.0.1": "delivered" });
    expectFlows(nixModule(OPTIONAL), { "b 10.0.0.1": "unknown" });
    expectFlows(
      { ...flake(OPTIONAL), "local.nix": `{ ${address('"10.0.0.5"')} }` },
      { "b 10.0.0.5": "delivered" },
    );
  });

  it("does not know what a git submodule lacks", () => {
    const files = {
      ...flake(OPTIONAL.replaceAll("./", "./private/")),
      ".gitmodules": '[submodule "p"]\n\tpath = private\n',
    };
    expectFlows(files, { "b 10.0.0.1": "unknown" });
  });

  it.each([
    ['options.a.ip = lib.mkOption { default = "10.0.0.4"; }; config = lib.importTOML ./a.toml;', "unknown"],
    ['options.a.ip = lib.mkOption { default = "10.0.0.4"; }; config.a = other.a;', "unknown"],
    [
      'options.a = lib.mkOption { default.ip = "10.0.0.4"; type = lib.types.submodule { config.ip = lib.mkForce "10.0.0.5"; }; };',
      "lost",
    ],
    ['options.a.ip = lib.mkOption { default = "10.0.0.4"; apply = _: "10.0.0.5"; };', "lost"],
  ])("does not take the default of `%s`", (options, verdict) => {
    expectFlows(flake(address(`(lib.evalModules { modules = [ { ${options} } ]; }).config.a.ip`)), {
      "b 10.0.0.4": verdict,
    });
  });

  it.each(["lib", "nixpkgs.lib"])("merges the modules of `%s.evalModules`", (lib) => {
    const modules = `[ { options.ip = lib.mkOption { default = "10.0.0.4"; }; } ({ own, ... }: { ip = own; }) ]`;
    const value = `(${lib}.evalModules { modules = ${modules}; specialArgs.own = "10.0.0.5"; }).config.ip`;
    expectFlows(flake(address(value)), { "b 10.0.0.5": "delivered", "b 10.0.0.4": "lost" });
  });

  it.each(["{ ip = AGAIN.ip; }", "{ imports = [ AGAIN ]; }"])(
    "ends if `evalModules` calls itself in `%s`",
    (body) => {
      const again = "(lib.evalModules { modules = [ ./loop.nix ]; }).config";
      const files = {
        ...flake(address(`${again}.ip`)),
        "loop.nix": `{ lib, ... }: ${body.replace("AGAIN", again)}`,
      };
      expectFlows(files, { "b 10.0.0.1": "unknown" });
    },
  );
});

describe("A `configPath` of k3s in the repository", () => {
  const base = flake(
    `${address()} networking.defaultGateway = "10.0.0.9"; services.k3s = { enable = true; configPath = ./k3s.yaml; };`,
  );
  const fleet = `${base["pointsman.yaml"]}clusters: { c: { servers: [a] } }\n`;
  const files = { ...base, "pointsman.yaml": fleet, "k3s.yaml": "node-ip: 10.0.0.1\n" };
  const below = (tree: string, own: Files): Files =>
    Object.fromEntries(Object.entries(own).map(([path, text]) => [`${tree}/${path}`, text]));

  it("is read", () => {
    const ip = open(files).network.configurations.get(hostId("a"))?.k3s?.nodeIp;
    expect(ip && formatIp(ip)).toBe("10.0.0.1");
  });

  it("counts once if the fleet file lists it too", () => {
    const listed = fleet.replace("flake.nix }", "flake.nix }, { k3s: k3s.yaml }");
    const { network } = open({ ...files, "pointsman.yaml": listed, "k3s.yaml": "tls-san: api.lan\n" });
    expect(network.configurations.get(hostId("a"))?.k3s?.tlsSans).toEqual(["api.lan"]);
  });

  it("allows a plan for a route", () => {
    const change = "version: 1\nchanges: [{ hosts: a, routes: { add: [10.9.0.0/24 via 10.0.0.9] } }]\n";
    expect(planChangeFile({ ...files, "change.yaml": change })).toMatchObject({
      outcome: { kind: "proved" },
    });
  });

  it.each(["flannel-backend: host-gw", "disable-kube-proxy: true"])(
    "gets no plan for `%s` in that file",
    (line) => {
      const after = { ...files, "k3s.yaml": `${files["k3s.yaml"]}${line}\n` };
      const { outcome } = planFiles({
        "pointsman.yaml": fleet,
        ...below("before", files),
        ...below("after", after),
      });
      expect(outcome.kind).toBe("unknown");
    },
  );
});

it.each([
  ['_module.args.ip = "10.0.0.5";', "b 10.0.0.5"],
  ["", "b 10.0.0.4"],
])("A module argument with a default follows `%s`", (options, flow) => {
  const module = `{ ip ? "10.0.0.4", more ? [ ], ... }: { imports = more; ${address("ip")} }`;
  expectFlows(flake(`imports = [ (${module}) ]; ${options}`), { [flow]: "delivered" });
});

it("A port that a NixOS script brought up still joins a bond of systemd-networkd", () => {
  const bond = `networking.useDHCP = false; networking.interfaces.eth0.useDHCP = false;
    systemd.network = {
      enable = true;
      netdevs.bond.netdevConfig = { Kind = "bond"; Name = "bond0"; };
      networks.port = { matchConfig.Name = "eth0"; networkConfig.Bond = "bond0"; };
      networks.lan = { matchConfig.Name = "bond0"; address = [ "10.0.0.1/24" ]; };
    };`;
  expectFlows(nixModule(bond), { "b 10.0.0.1": "delivered" });
  expect(issuesOf(nixModule(bond))).toEqual([]);
});

it("A NixOS bridge with `virtual = true` is still a bridge", () => {
  const bridge = 'networking.bridges.br0.interfaces = [ "eth0" ]; networking.interfaces.br0.virtual = true;';
  expectFlows(nixModule(`${address().replace("eth0", "br0")} ${bridge}`), { "b 10.0.0.1": "delivered" });
});

it.each([
  ["10.42.1.0/24", false],
  ["10.50.1.0/24", true],
])("A route for %s to a node whose CNI is not modelled is a loop: %s", (network, loops) => {
  const files = nixModule(`${address()} networking.defaultGateway = "10.0.0.9";`);
  const fleet = `${files["pointsman.yaml"]}clusters: { c: { servers: [a], backend: none } }\n`;
  const routed = fleet.replace("device: {", `device: { routes: { ${network}: 10.0.0.1 },`);
  const { findings } = checkFiles({ ...files, "pointsman.yaml": routed });
  expect(findings.some(({ rule }) => rule === "loop")).toBe(loops);
});

describe("A NixOS router", () => {
  const UPLINK = `${address()} networking.vlans.isp = { id = 6; interface = "wan0"; }; networking.interfaces.isp.useDHCP = true;`;
  const errorsOf = (options: string): readonly string[] =>
    checkFiles(nixModule(options)).findings.flatMap(({ severity, rule }) =>
      severity === "error" ? rule : [],
    );

  it("may have a VLAN on a port outside the wiring, but no gateway that depends on one that stays down", () => {
    expect(errorsOf(UPLINK)).toEqual([]);
    expect(errorsOf(`${UPLINK} networking.defaultGateway = "10.7.0.1";`)).toEqual(["next-hop-not-onlink"]);
  });

  it("with `IPForward` is said to be of an old release", () => {
    const unit = '{ name = "eth0"; address = [ "10.0.0.1/24" ]; networkConfig.IPForward = true; }';
    const files = nixModule(
      `networking.useDHCP = false; systemd.network = { enable = true; networks.lan = ${unit}; };`,
    );
    expect(issuesOf(files)).toEqual(["warning networkd/assumed-release"]);
  });
});

describe("A config file", () => {
  const NETPLAN = "# lan\nnetwork:\n  ethernets:\n    eth0:\n      addresses: [10.0.0.1/24]\n";
  const LAN = uci("interface lan device=eth0 proto=static ipaddr=10.0.0.1/24");

  it.each([
    ["netplan", "a.yaml", NETPLAN.replaceAll("\n", "\r")],
    ["netplan", "a.yaml", NETPLAN.replace("\n", "\r")],
    ["ifupdown", "a", `# lan\n${stanza("eth0", "10.0.0.1")}`.replaceAll("\n", "\r")],
    ["networkd", "a.network", "[Match]\nName=eth0\n[Network]\n# lan\rAddress=10.0.0.1/24\n"],
    ["uci", "network", LAN.replaceAll("\n", "\r")],
  ])("of %s whose lines end in CR is refused for that", (format, file, text) => {
    expect(() => open(site(format, file, text))).toThrow("carriage return");
  });

  it("of NixOS may have lines that end in CR", () => {
    expectFlows(site("nixos", "a.nix", `# lan\r{\r${address()}\r}\r`), { "b 10.0.0.1": "delivered" });
  });

  it.each([
    ["netplan", "a.yaml", "# nothing\n"],
    ["netplan", "a.yaml", "network: { version: 2, ethernets: { eth0: { mtu: 1500 } } }\n"],
    ["ifupdown", "a", "auto lo\niface lo inet loopback\n"],
    ["uci", "network", "# nothing\n"],
    ["routeros", "a.rsc", "/interface bridge add name=lan\n/interface ethernet set ether1 name=eth0\n"],
    ["nixos", "a.nix", "{ networking.useDHCP = false; }"],
  ])("of %s that sets no address is reported", (format, file, text) => {
    expect(issuesOf(site(format, file, text))).toEqual(["warning fleet/no-address"]);
  });

  it.each([
    ["ifupdown", stanza("eth0", "10.0.0.1", "gateway 10.0.0.9 # new"), "ifupdown/commented-gateway", "lost"],
    ["uci", `${LAN}list gateway 10.0.0.9\n`, "uci/ignored-list", "lost"],
    ["uci", `${LAN}option gateway 10.0.0.9\noption defaultroute no\n`, "uci/bad-value", "delivered"],
  ])("of %s loses a line that its tool cannot use", (format, text, code, verdict) => {
    const files = site(format, "network", text);
    expectFlows(files, { "a 10.0.0.9": "delivered", "a 10.9.0.1": verdict });
    expect(issuesOf(files)).toEqual([`warning ${code}`]);
  });

  it.each([
    ["ifupdown", "a", `${stanza("eth0", "10.0.0.1")}iface eth0 inet6 auto\n`],
    ["netplan", "a.yaml", `${NETPLAN}      dhcp6: true\n      accept-ra: true\n`],
    ["uci", "network", LAN + uci("interface lan6 device=eth0 proto=dhcpv6")],
  ])("of %s that configures IPv6 automatically leaves IPv4 known", (format, file, text) => {
    expectFlows(site(format, file, text), {
      "a 10.0.0.2": "delivered",
      "b 10.0.0.1": "delivered",
      "a 10.9.0.1": "lost",
    });
  });

  it("of UCI may reach its gateway by a `route` section", () => {
    const text = uci(
      "interface lan device=eth0 proto=static ipaddr=10.0.0.1/32 gateway=10.0.0.9",
      "route interface=lan target=10.0.0.9/32",
    );
    expectFlows(site("uci", "network", text), { "a 10.9.0.1": "delivered" });
  });

  it.each([
    [0, { "r a tcp 22": "delivered", "b r tcp 22": "lost" }],
    [1, { "r a tcp 22": "lost", "b r tcp 22": "delivered" }],
  ])("of Proxmox VE with `nftables: %i` has that firewall's built-in rules", (value, flows) => {
    const cluster = `${ENABLED}policy_out: DROP\n[ALIASES]\nlocal_network 10.0.0.0/24\n[IPSET blacklist]\n10.0.0.3\n`;
    expectFlows(withProxmox(cluster, `[OPTIONS]\nnftables: ${value}\n`), flows);
  });
});
