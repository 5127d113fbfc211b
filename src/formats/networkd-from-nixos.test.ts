import { describe, expect, it } from "vitest";
import { type ConfigurationTree, type HostConfiguration, hostId, linkName } from "#model/index.js";
import { CONFIG_FORMATS } from "./index.js";

type Files = Readonly<Record<string, string>>;

function treeOf(files: Files): ConfigurationTree {
  return {
    read: (path) => files[path] ?? null,
    list: (folder) => (folder === "." ? Object.keys(files) : []),
  };
}

function moduleOf(options: string, beside = ""): ConfigurationTree {
  return treeOf({ "m.nix": `{ config, ... }: { ${beside} systemd.network = {\n${options}\n}; }` });
}

function readModule(options: string, beside = ""): HostConfiguration {
  return CONFIG_FORMATS.nixos.read(moduleOf(options, beside), "m.nix");
}

/** Everything that is read, without source locations or the firewall that NixOS adds. */
function meaningOf({ steps, dynamicLinks, ipv6Daemons, dhcpRanges, issues }: HostConfiguration): string {
  return JSON.stringify({ steps, dynamicLinks, ipv6Daemons, dhcpRanges, issues }, (key, value) =>
    key === "source" ? undefined : value,
  );
}

/** One configuration in both forms. */
interface Written {
  readonly files: Files;
  readonly options: string;
}

/** The unit of the link `e`; `|` separates the lines of a file. */
function network(lines: string, options: string): Written {
  return {
    files: { "e.network": `[Match]|Name=e|${lines}` },
    options: `networks.e = { name = "e"; ${options} };`,
  };
}

/** The netdev `n`. */
function netdev(kind: string, lines = "", options = ""): Written {
  return {
    files: { "n.netdev": `[NetDev]|Name=n|Kind=${kind}|${lines}` },
    options: `netdevs.n = { netdevConfig = { Name = "n"; Kind = "${kind}"; }; ${options} };`,
  };
}

function unit(file: string, lines: string, options: string): Written {
  const [name, kind] = file.split(".");
  return { files: { [file]: lines }, options: `${kind}s."${name}" = { ${options} };` };
}

const CASES: readonly (readonly [name: string, shows: string, ...Written[]])[] = [
  [
    "AddPrefixRoute off",
    '"hasNoPrefixRoute":true',
    network(
      "[Address]|Address=10.0.0.1/24|AddPrefixRoute=no",
      'addresses = [ { Address = "10.0.0.1/24"; AddPrefixRoute = false; } ];',
    ),
  ],
  [
    "a peer",
    `"peer":${0x0a000002}`,
    network(
      "[Address]|Address=10.0.0.1/32|Peer=10.0.0.2/32",
      'addresses = [ { addressConfig = { Address = "10.0.0.1/32"; Peer = "10.0.0.2/32"; }; } ];',
    ),
  ],
  [
    "an address without length",
    '"length":32',
    network("[Network]|Address=10.0.0.1", 'address = [ "10.0.0.1" ];'),
  ],
  [
    "the order of addresses",
    "address-add",
    network(
      "[Network]|Address=10.0.0.2/24|Address=10.0.0.1/24",
      'address = [ "10.0.0.1/24" ]; networkConfig.Address = "10.0.0.2/24";',
    ),
  ],
  [
    "the reverse path filter",
    'rp_filter","value":1',
    network("[Network]|IPv4ReversePathFilter=strict", 'networkConfig.IPv4ReversePathFilter = "strict";'),
  ],
  [
    "marks in the reverse path filter",
    'conf.e.src_valid_mark","value":1',
    network("[Network]|IPv4SrcValidMark=yes", "networkConfig.IPv4SrcValidMark = true;"),
  ],
  ["an unknown key", "networkd/unknown-key", network("[Network]|Novel=1", "networkConfig.Novel = 1;")],
  ["an unknown section", "`[BridgeFDB]`", network("[BridgeFDB]|VNI=1", "bridgeFDBs = [ { VNI = 1; } ];")],
  [
    "harmless sections",
    '"issues":[]',
    network(
      "[CAKE]|Bandwidth=1M|[IPv6Prefix]|Assign=yes",
      'cakeConfig.Bandwidth = "1M"; ipv6Prefixes = [ { Assign = true; } ];',
    ),
  ],
  [
    "a rule",
    '"table":7',
    network(
      "[RoutingPolicyRule]|From=10.0.0.0/8|Table=7",
      'routingPolicyRules = [ { From = "10.0.0.0/8"; Table = 7; } ];',
    ),
  ],
  [
    "a local route",
    '"table":255',
    network(
      "[Route]|Destination=10.1.0.0/16|Type=local",
      'routes = [ { Destination = "10.1.0.0/16"; Type = "local"; } ];',
    ),
  ],
  [
    "a named table",
    "networkd/named-table",
    network("[Route]|Gateway=10.0.0.9|Table=vpn", 'routes = [ { Gateway = "10.0.0.9"; Table = "vpn"; } ];'),
  ],
  [
    "a table that networkd.conf names",
    '"table":77',
    network("[Route]|Gateway=10.0.0.9|Table=vpn", 'routes = [ { Gateway = "10.0.0.9"; Table = "vpn"; } ];'),
    { files: { "networkd.conf": "[Network]|RouteTable=vpn:77" }, options: "config.routeTables.vpn = 77;" },
  ],
  [
    "several next hops",
    "networkd/multipath",
    network(
      "[Route]|MultiPathRoute=10.0.0.8|MultiPathRoute=10.0.0.9",
      'routes = [ { MultiPathRoute = [ "10.0.0.8" "10.0.0.9" ]; } ];',
    ),
  ],
  [
    "a learned gateway",
    '"protocol":"dhcp"',
    network("[Network]|DHCP=ipv4|Gateway=_dhcp4", 'DHCP = "ipv4"; gateway = [ "_dhcp4" ];'),
  ],
  [
    "a route of IPv6",
    '"isOnlink":true',
    network(
      "[Route]|Gateway=fd00::1|GatewayOnLink=yes",
      'routes = [ { Gateway = "fd00::1"; GatewayOnLink = true; } ];',
    ),
  ],
  [
    "the metric of DHCP",
    '"metric":50',
    network("[Network]|DHCP=yes|[DHCPv4]|RouteMetric=50", 'DHCP = "yes"; dhcpV4Config.RouteMetric = 50;'),
  ],
  [
    "a link that stays down",
    "link-down",
    network(
      "[Link]|ActivationPolicy=down|MTUBytes=9K",
      'linkConfig = { ActivationPolicy = "down"; MTUBytes = "9K"; };',
    ),
  ],
  [
    "text that continues a section",
    '"metric":5',
    network(
      "[Route]|Gateway=10.0.0.9|Metric=5",
      'routes = [ { Gateway = "10.0.0.9"; } ]; extraConfig = "Metric=5";',
    ),
  ],
  [
    "VLANs of a port",
    "bridge-vlan-add",
    netdev("bridge", "[Bridge]|VLANFiltering=yes", "bridgeConfig.VLANFiltering = true;"),
    network("[Network]|Bridge=n|[BridgeVLAN]|VLAN=5", 'bridge = [ "n" ]; bridgeVLANs = [ { VLAN = 5; } ];'),
  ],
  ["a bond", "802.3ad", netdev("bond", "[Bond]|Mode=802.3ad", 'bondConfig.Mode = "802.3ad";')],
  [
    "a VLAN",
    '"id":7,"lower":"e"',
    netdev("vlan", "[VLAN]|Id=7", "vlanConfig.Id = 7;"),
    network("[Network]|VLAN=n", 'vlan = [ "n" ];'),
  ],
  [
    "a VXLAN",
    '"mtu":1450',
    netdev("vxlan", "[VXLAN]|VNI=7", "vxlanConfig.VNI = 7;"),
    network("[Network]|VXLAN=n", 'vxlan = [ "n" ];'),
  ],
  [
    "a VRF",
    '"table":9',
    netdev("vrf", "[VRF]|Table=9", "vrfConfig.Table = 9;"),
    network("[Network]|VRF=n|Gateway=10.0.0.9", 'vrf = [ "n" ]; gateway = [ "10.0.0.9" ];'),
  ],
  ["a pair", '"name":"p"', netdev("veth", "[Peer]|Name=p", 'peerConfig.Name = "p";')],
  ["a tap", '"kind":"ethernet"', netdev("tap")],
  [
    "WireGuard",
    "networkd/netdev-kind",
    netdev("wireguard", "[WireGuard]|PrivateKeyFile=/key", "wireguardConfig.PrivateKeyFile = ./key;"),
  ],
  [
    "a netdev that is left alone",
    "link-add",
    netdev("dummy"),
    unit("n.network", "[Match]|Name=n|[Link]|Unmanaged=yes", 'name = "n"; linkConfig.Unmanaged = true;'),
  ],
  [
    "a pattern beside a name",
    "networkd/open-match",
    unit("a.network", "[Match]|Name=e vm*", 'matchConfig.Name = [ "e" "vm*" ];'),
  ],
  [
    "a match by hardware",
    "unknown-link-name",
    unit("a.network", "[Match]|Type=ether", 'matchConfig.Type = "ether";'),
  ],
  [
    "the first file by name",
    "e-1.network",
    network("", ""),
    unit("e-1.network", "[Match]|Name=e", 'name = "e";'),
  ],
  [
    "a link file",
    '"link":"e","mtu":9000',
    unit(
      "10-a.link",
      "[Match]|OriginalName=e|[Link]|MTUBytes=9000",
      'matchConfig.OriginalName = "e"; linkConfig.MTUBytes = 9000;',
    ),
  ],
  [
    "a new name that is used",
    '"issues":[]',
    network("", ""),
    unit("10-a.link", "[Match]|Path=p|[Link]|Name=e", 'matchConfig.Path = "p"; linkConfig.Name = "e";'),
  ],
  [
    "a new name that is not used",
    "networkd/link-file",
    unit("10-a.link", "[Match]|Path=p|[Link]|Name=e", 'matchConfig.Path = "p"; linkConfig.Name = "e";'),
  ],
];

describe("files of systemd-networkd and systemd.network of NixOS", () => {
  it.for(CASES)("agree on %s", ([, shows, ...written]) => {
    const files = written.flatMap((each) => Object.entries(each.files));
    const tree = treeOf(Object.fromEntries(files.map(([name, text]) => [name, text.replaceAll("|", "\n")])));
    const ofFiles = meaningOf(CONFIG_FORMATS.networkd.read(tree, "."));
    expect(ofFiles).toContain(shows);
    expect(meaningOf(readModule(written.map(({ options }) => options).join("\n")))).toBe(ofFiles);
  });
});

describe("systemd.network of NixOS", () => {
  it.each([
    ["an unknown key", network("", "\nnetworkConfig.Novel = 1;"), ["networkd/unknown-key 3"]],
    [
      "a VLAN id that is not known",
      netdev("vlan", "", "\nvlanConfig.Id = config.my.id;"),
      ["nixos/unknown-value 3"],
    ],
    [
      "a rule that is not known",
      network("", "routingPolicyRules = [ { From = config.my.net; } ];"),
      ["nixos/unknown-value 2"],
    ],
    [
      "a line that is not known",
      network("", `extraConfig = "[Route]\\nGateway=10.0.0.9\\nMetric=\${config.my.m}";`),
      ["nixos/unknown-value 2"],
    ],
    [
      "a unit without a match",
      unit("a.network", "", 'gateway = [ "10.0.0.9" ];'),
      ["nixos/link-not-named 2"],
    ],
    [
      "nothing for harmless values",
      network("", "dns = config.my.dns; cakeConfig.Bandwidth = config.my.rate;"),
      [],
    ],
  ])("gives the line of %s, and guesses no route or rule", (_, { options }, expected) => {
    const { issues, steps } = readModule(options);
    expect(issues.map(({ code, source }) => `${code} ${source?.line}`)).toEqual(expected);
    expect(steps.filter(({ operation }) => /route|rule/.test(operation.kind))).toEqual([]);
  });

  it("knows the bridges of `networking`", () => {
    const { options } = network("", 'bridge = [ "br" ];');
    expect(readModule(options, "networking.bridges.br.interfaces = [ ];").issues).toEqual([]);
  });

  it.each([
    ["sets", 'linkConfig.MTUBytes = "1400";'],
    ["does not set", ""],
  ])("edits the MTU of a netdev that its network %s", (_, mtu) => {
    const tree = moduleOf(`${netdev("dummy").options}\nnetworks.n = { matchConfig.Name = "n"; ${mtu} };`);
    const edited = CONFIG_FORMATS.nixos.edit(tree, "m.nix", [
      { subject: "mtu", link: linkName("n"), from: null, to: 9000 },
    ]);
    expect(edited).toMatchObject({ value: [{ text: expect.stringContaining('MTUBytes = "9000"') }] });
  });
});

describe("systemd.network of a NixOS host with known ports", () => {
  it("applies to the ports that its patterns match, and forwards according to the key that it uses", () => {
    const tree = moduleOf(
      'networks.a = { matchConfig.Name = [ "eth1" "en*" ]; networkConfig.IPv4Forwarding = true; };',
    );
    const ports = [{ name: linkName("enp1s0"), mac: null, driver: null }];
    const host = { id: hostId("a"), os: "nixos", versions: {}, ports } as const;
    const { steps, issues } = CONFIG_FORMATS.nixos.read({ ...tree, host }, "m.nix");
    expect(steps.map(({ operation }) => operation)).toContainEqual({
      kind: "sysctl",
      key: "conf.enp1s0.forwarding",
      value: 1,
    });
    expect(issues.filter(({ code }) => code.startsWith("networkd/"))).toEqual([]);
  });
});
