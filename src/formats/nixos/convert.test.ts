import { describe, expect, it } from "vitest";
import { type ConfigurationTree, type HostConfiguration, hostId, linkName } from "#model/index.js";
import { formatIp, formatPrefix, parseIPv4 } from "#model/ip/index.js";
import { editNixos } from "./edit.js";
import { readNixos } from "./index.js";

const ETH0 = 'networking.interfaces.eth0.ipv4.addresses = [ { address = "10.0.0.2"; prefixLength = 24; } ];';
const NETWORKD = "networking.useNetworkd = true;";
const GATEWAY = 'networking.defaultGateway = { address = "10.9.0.1"; interface = "eth0"; };';
const unitFor = (link: string, name = "10-lan"): string =>
  `systemd.network.networks."${name}" = { name = "${link}"; address = [ "10.1.0.2/24" ]; };`;

/** A host with two known ports, and one config entry for each text. */
function treeOf(...texts: readonly string[]): ConfigurationTree {
  const files = new Map(texts.map((text, index) => [`${index}.nix`, `{ ${text} }`]));
  const ports = ["eth0", "eth1"].map((name) => ({ name: linkName(name), mac: null, driver: null }));
  const entries = [...files.keys()].map((path) => ({ dialect: "nixos" as const, path }));
  const host = { id: hostId("a"), os: "nixos", versions: {}, ports, entries } as const;
  return { read: (path) => files.get(path) ?? null, list: () => [...files.keys()], host };
}

const read = (text: string): HostConfiguration => readNixos(treeOf(text), "0.nix");

function leases(...texts: readonly string[]): readonly string[] {
  const links = texts.flatMap((_, index) => readNixos(treeOf(...texts), `${index}.nix`).dynamicLinks);
  return links.map(({ link, metric, hasNoDefault }) => `${link} ${metric}${hasNoDefault ? " alone" : ""}`);
}

function facts({ steps }: HostConfiguration): readonly string[] {
  return steps.flatMap(({ operation: op }) => {
    if (op.kind === "address-add") return `${op.address.link} ${formatIp(op.address.ip)}`;
    if (!("route" in op)) return [];
    return `${op.route.link} to ${formatPrefix(op.route.destination)}${"isOnlink" in op.route && op.route.isOnlink ? " onlink" : ""}`;
  });
}

describe("DHCP", () => {
  it.each([
    ["a known port without an address, by default", "", ["eth1 1002"]],
    ["no port where it is turned off", "networking.useDHCP = false;", []],
    ["no port that turns it off", "networking.interfaces.eth1.useDHCP = false;", []],
    ["a bridge and not its port", 'networking.bridges.br0.interfaces = [ "eth1" ];', ["br0 1002"]],
    ["no port that dhcpcd is denied", 'networking.dhcpcd.denyInterfaces = [ "eth*" ];', []],
    ["no port beside the allowed", 'networking.dhcpcd.allowInterfaces = [ "wan" ];', []],
    ["no port without dhcpcd", "networking.dhcpcd.enable = false;", []],
    [
      "a port as dhcpcd.conf has it",
      'networking.dhcpcd.extraConfig = "nogateway\\ninterface eth1\\nmetric 5\\ninterface x\\nmetric 6";',
      ["eth1 5 alone"],
    ],
    ["a port that networkd has no unit for", NETWORKD, ["eth1 1024"]],
    ["no port that networkd has a unit for", `${NETWORKD} ${unitFor("eth1")}`, []],
    ["a port of networkd, by dhcpcd", `systemd.network.enable = true; ${unitFor("eth1")}`, ["eth1 1002"]],
    ["a port of NetworkManager", "networking.networkmanager.enable = true;", ["eth1 100"]],
  ])("runs on %s", (_, text, expected) => {
    expect(leases(`${ETH0} ${text}`)).toEqual(expected);
  });

  it("is the default only if no entry of the host overrides it, and is reported once", () => {
    expect(leases(ETH0, "services.k3s.enable = true;")).toEqual(["eth1 1002"]);
    expect(leases("networking.useDHCP = false;", ETH0)).toEqual([]);
    expect(leases(ETH0, ETH0.replace("eth0", "eth1"))).toEqual([]);
  });
});

describe("With useNetworkd", () => {
  it("a gateway gets no route of its own", () => {
    expect(facts(read(`${ETH0} ${GATEWAY}`))).toContain("eth0 to 10.9.0.1/32");
    expect(facts(read(`${NETWORKD} ${ETH0} ${GATEWAY}`))).toEqual(["eth0 10.0.0.2", "eth0 to 0.0.0.0/0"]);
  });

  it.each([
    ["10-lan", ["eth0 10.1.0.2"]],
    ["50-lan", ["eth0 10.0.0.2"]],
  ])("the first unit by name configures a link: %s against 40-eth0", (name, expected) => {
    expect(facts(read(`${NETWORKD} ${ETH0} ${unitFor("eth0", name)}`))).toEqual(expected);
  });

  it("a unit named like that of an interface adds to it", () => {
    const both = read(`${NETWORKD} ${ETH0} systemd.network.networks."40-eth0".address = [ "10.1.0.2/24" ];`);
    expect([facts(both), both.issues]).toEqual([["eth0 10.0.0.2", "eth0 10.1.0.2"], []]);
  });

  it("a pattern matches the known ports, and networkd's forwarding and masquerading are kept", () => {
    const host = read(`${NETWORKD} ${unitFor("e*1")}
      systemd.network.networks."10-lan".networkConfig.IPMasquerade = "ipv4";
      systemd.network.config.networkConfig.IPv4Forwarding = true;`);
    expect(facts(host)).toEqual(["eth1 10.1.0.2"]);
    expect(host.rules?.map(({ text }) => text).join()).toContain("MASQUERADE");
    expect(host.steps.some(({ operation, source }) => operation.kind === "sysctl" && source.line === 3)).toBe(
      true,
    );
  });

  it("`onlink` may have any value, which the scripts refuse", () => {
    const route = `networking.interfaces.eth0.ipv4.routes = [
      { address = "0.0.0.0"; prefixLength = 0; via = "10.9.0.1"; options.onlink = true; } ];`;
    const taken = read(`${NETWORKD} ${route}`);
    expect([facts(taken), taken.issues]).toEqual([["eth0 to 0.0.0.0/0 onlink"], []]);
    expect(read(route).issues.map(({ code }) => code)).toEqual(["nixos/wrong-type"]);
  });

  it("an edit writes an off-link gateway as a route", () => {
    const tree = treeOf(`${NETWORKD}\n${ETH0}\n${GATEWAY.replace("10.9", "10.0")}\n`);
    const gateway = parseIPv4("10.9.0.1");
    if (gateway === null) throw new Error("no address");
    const edited = editNixos(tree, "0.nix", [
      {
        subject: "gateway",
        link: linkName("eth0"),
        from: null,
        to: { link: linkName("eth0"), gateway, isOnlink: true },
      },
    ]);
    const text = edited.ok ? edited.value[0]?.text : edited.error.message;
    expect(text).toContain('via = "10.9.0.1"; options.onlink = "";');
    expect(text).not.toContain("defaultGateway");
  });
});

describe("The options of the network", () => {
  it.each([
    [
      ETH0.replace("24", '"24"'),
      'Expected an integer for `networking.interfaces.eth0.ipv4.addresses.prefixLength`, found `"24"`.',
    ],
    ['networking.useDHCP = "no";', 'Expected a boolean for `networking.useDHCP`, found `"no"`.'],
    [
      'networking.firewall.allowedTCPPorts = [ "22" ];',
      'Expected an integer for `networking.firewall.allowedTCPPorts`, found `"22"`.',
    ],
    [
      'networking.interfaces.eth0.gateway = "10.0.0.1";',
      "The NixOS option `networking.interfaces.eth0.gateway` does not exist.",
    ],
    [
      `${NETWORKD} networking.defaultGateway = "10.0.0.1";`,
      "`networking.defaultGateway` needs an `interface` if `useNetworkd` is set.",
    ],
    [
      `${ETH0} networking.bridges.br0.interfaces = [ "eth0" ];`,
      "`eth0` is a port of a bridge or bond, so it cannot have an address.",
    ],
    [
      "networking.interfaces.a-name-of-sixteen.mtu = 1500;",
      "The interface name `a-name-of-sixteen` is longer than 15 characters.",
    ],
  ])("refuse %s", (text, message) => {
    const errors = read(text).issues.filter(({ severity }) => severity === "error");
    expect(errors.map((issue) => issue.message)).toEqual([message]);
  });

  it.each([
    'options.networking.site = { _type = "option"; }; config.networking.site = 1;',
    "imports = [ ./elsewhere.nix ]; networking.site = 1;",
  ])("may be extended by modules: %s", (text) => {
    expect(read(text).issues.filter(({ code }) => code !== "nixos/missing-import")).toEqual([]);
  });

  it.each([
    "networking.interfaces.eth1 = { name, ... }: { mtu = 1400; };",
    "networking.interfaces.eth1 = ./eth1.nix;",
    'systemd.network.networks."10-a" = _: { name = "eth1"; };',
  ])("are unknown, not an error, if a module is given in their place: %s", (text) => {
    const { issues } = read(text);
    expect(issues.map(({ code }) => code)).toContain("nixos/missing-import");
    expect(issues.filter(({ severity }) => severity === "error")).toEqual([]);
  });

  it("are read under their older names, and for the link that `name` gives", () => {
    const text = 'networking.interfaces.lan = { name = "eth1"; ipAddress = "10.0.0.2"; prefixLength = 24; };';
    expect([facts(read(text)), read(text).issues]).toEqual([["eth1 10.0.0.2"], []]);
  });

  it("turn forwarding on with `proxyARP`", () => {
    const operations = read("networking.interfaces.eth0.proxyARP = true;").steps.map(
      (step) => step.operation,
    );
    expect(operations).toContainEqual({ kind: "sysctl", key: "conf.all.forwarding", value: 1 });
  });

  it.each([ETH0, "", 'networking.useDHCP = false; networking.bridges.br0.interfaces = [ "eth0" ];'])(
    "bring a VLAN up after its lower link: %s",
    (text) => {
      const { steps } = read(`${text} networking.vlans.a = { id = 5; interface = "eth0"; };`);
      const raised = steps.flatMap(({ operation: op }) => (op.kind === "link-up" ? op.link : []));
      expect(raised.slice(0, raised.indexOf(linkName("a")))).toContain("eth0");
    },
  );
});

it("The defaults of a submodule declared in the files apply", () => {
  const module = `{ config, lib, ... }: with lib; with types; {
    options.book = mkOption { type = attrsOf (submodule ({ name, ... }: {
      options = { address = mkOption { default = "10.0.0.\${name}"; }; prefixLength = mkOption { }; }; })); };
    config = { book."7".prefixLength = 24; networking.interfaces.eth0.ipv4.addresses = [ config.book."7" ]; }; }`;
  const host = read(`imports = [ (${module}) ];`);
  expect([facts(host), host.issues]).toEqual([["eth0 10.0.0.7"], []]);
});

it.each<readonly [string, string | null]>([
  [
    'environment.etc."systemd/network/10-a.network".text = "";',
    '`environment.etc."systemd/network/10-a.network"` writes `systemd/network/10-a.network`',
  ],
  [
    'sops.templates.a.path = "/etc/systemd/network/a.network";',
    "`sops.templates.a` writes `/etc/systemd/network/a.network`",
  ],
  [
    'systemd.services.a = { wantedBy = [ "x" ]; script = "ip route add 10.1.0.0/16 dev eth0"; };',
    "`systemd.services.a.script` changes addresses or routes",
  ],
  [
    'systemd.services.a = { wantedBy = [ "x" ]; script = "ip netns exec a ip route add default dev a"; };',
    null,
  ],
  ...["route add -net 10.1.0.0/16 gw 10.0.0.1", "/bin/wg-quick up /srv/wg0.conf"].map(
    (command): [string, string | null] => [
      `systemd.services.a = { wantedBy = [ "x" ]; serviceConfig.ExecStart = "${command}"; };`,
      "`systemd.services.a.serviceConfig.ExecStart` changes addresses or routes",
    ],
  ),
  ...["cloudflared tunnel route add 10.1.0.0/16", "ip -n vpn route add default dev wg0"].map(
    (command): [string, string | null] => [
      `systemd.services.a = { wantedBy = [ "x" ]; script = "${command}"; };`,
      null,
    ],
  ),
  ['systemd.services.a.script = "ip route add 10.1.0.0/16 dev eth0";', null],
])("Network configuration that bypasses the options is reported: %s", (text, found) => {
  const expected = ["nixos/other-way", expect.stringContaining(`${found}.`)];
  expect(read(text).issues.map(({ code, message }) => [code, message])).toEqual(
    found === null ? [] : [expected],
  );
});

it.each([
  ["10.0.0.9/24", ["vrrp"], []],
  ["10.0.0.9", ["vrrp"], []],
  ["10.0.0.9/16", [], ["nixos/unmodelled-option"]],
])(
  "The virtual address %s is treated as dynamic on its link only if it is in the link's subnet",
  (address, protocols, codes) => {
    const { dynamicLinks, issues } = read(`${ETH0} networking.useDHCP = false;
    services.keepalived.vrrpInstances.a = { interface = "eth0"; virtualIps = [ { addr = "${address}"; } ]; };`);
    expect([dynamicLinks.map(({ protocol }) => protocol), issues.map(({ code }) => code)]).toEqual([
      protocols,
      codes,
    ]);
  },
);

it.each([
  ["notify_master HOLE", []],
  ['notify "HOLE/bin/tell"\nauth_pass HOLE', []],
  ["notify HOLE\nvirtual_routes { 10.1.0.0/16 }", ["nixos/unmodelled-option"]],
  ["notify /bin/true\nHOLE", ["nixos/unknown-value"]],
  ["HOLE", ["nixos/unknown-value"]],
])("keepalived's `extraConfig` may have an unknown script or password, but no more: %j", (text, codes) => {
  const { issues } = read(`imports = [ ({ pkgs, ... }: { networking.useDHCP = false;
    services.keepalived.extraConfig = ''${text.replaceAll("HOLE", `\${pkgs.a}`)}''; }) ];`);
  expect(issues.map(({ code }) => code)).toEqual(codes);
});

it("Settings that do not affect IPv4 packets may be unknown, as may a program's directory", () => {
  const host = read(`imports = [ ({ pkgs, secret, ... }: {
    boot.kernel.sysctl."net.ipv4.tcp_rmem" = secret;
    networking = { defaultGateway6 = secret; interfaces.eth0.ipv6.addresses = secret; localCommands = ''
      \${pkgs.ethtool}/bin/ethtool -K eth0 tso off
      ip -6 route add default via fe80::1 dev eth0
      \${pkgs.iproute2}/bin/ip route add 10.1.0.0/16 dev eth0 || true
    ''; }; }) ];`);
  expect([facts(host), host.issues.map(({ isOfIpv6 }) => isOfIpv6)]).toEqual([
    ["eth0 to 10.1.0.0/16"],
    [true, true],
  ]);
});

it.each([
  ["\ufeff", "a byte-order mark, which nix rejects"],
  ["\u00a0", "a no-break space (U+00A0), which nix does not treat as whitespace"],
])("An invisible character is named: %#", (character, name) => {
  expect(read(`a = ${character}1;`).issues[0]?.message).toContain(`found ${name}.`);
});

describe("WireGuard", () => {
  const peers = (allowed: string): string => `peers = [ { allowedIPs = [ ${allowed} ]; } ];`;

  it("is a link with routes to its peers, and its IPv6 default route leaves IPv4 known", () => {
    const tunnel = read(`networking.wg-quick.interfaces.wg0 = {
      address = [ "10.9.0.1/24" ]; ${peers('"10.9.0.2/32" "10.8.0.0/16" "::/0"')} };`);
    expect([facts(tunnel), tunnel.issues.map(({ isOfIpv6 }) => isOfIpv6)]).toEqual([
      ["wg0 10.9.0.1", "wg0 to 10.8.0.0/16"],
      [true],
    ]);
  });

  it.each([peers('"0.0.0.0/0"'), 'postUp = "ip rule add to 10.0.0.0/8 table 5";'])(
    "is unmodelled with %s",
    (text) => {
      const { issues } = read(`networking.wg-quick.interfaces.wg0 = { ${text} };`);
      expect(issues.map(({ code }) => code)).toEqual(["nixos/unmodelled-option"]);
    },
  );
});

it("`services.k3s.nodeIP` is read and edited like `--node-ip`", () => {
  const text = `${ETH0} services.k3s = { enable = true; nodeIP = "10.0.0.2"; nodeExternalIP = "192.0.2.1"; };`;
  const [from, ip] = [parseIPv4("10.0.0.2"), parseIPv4("10.0.0.3")];
  if (ip === null) throw new Error("no address");
  expect(read(text).k3s).toMatchObject({ nodeIp: from, otherSettings: [{ key: "node-external-ip" }] });
  const edited = editNixos(treeOf(text), "0.nix", [
    { subject: "node-ip", link: null, from: null, to: formatIp(ip) },
  ]);
  expect(edited.ok && edited.value[0]?.text).toBe(`{ ${text.replace('IP = "10.0.0.2', 'IP = "10.0.0.3')} }`);
});

describe("The effect of other nixpkgs modules on the network", () => {
  const TAILSCALE = 'services.tailscale = { enable = true; useRoutingFeatures = "both"; };';

  it.each([TAILSCALE, "virtualisation.docker.enable = true;"])("is forwarding: %s", (text) => {
    expect(read(text).steps.map(({ operation }) => operation)).toContainEqual({
      kind: "sysctl",
      key: "conf.all.forwarding",
      value: 1,
    });
  });

  it("is loose reverse path filtering for a Tailscale client", () => {
    const rulesOf = (text: string): string =>
      JSON.stringify(read(`networking.firewall.enable = true; ${text}`).rules);
    expect(rulesOf(TAILSCALE)).toContain("--loose");
    expect(rulesOf("")).not.toContain("--loose");
  });

  it.each([
    ["services.cloud-init = { enable = true; network.enable = true; };", ["nixos/other-way"]],
    ["services.cloud-init.enable = true;", []],
    ["networking.netplan.enable = true;", ["nixos/other-way"]],
    ["services.firewalld.enable = true;", ["nixos/unmodelled-option"]],
    [`${ETH0} hardware.facter.reportPath = ./facter.json;`, ["nixos/other-way"]],
    ["hardware.facter.reportPath = ./facter.json;", []],
  ])("is reported if it is not modelled: %s", (text, codes) => {
    expect(read(text).issues.map(({ code }) => code)).toEqual(codes);
  });
});
