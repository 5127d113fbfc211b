import { describe, expect, it } from "vitest";
import { readNetworkd } from "#formats/networkd/index.js";
import { readNixos } from "#formats/nixos/index.js";
import { readSysctlFiles } from "#formats/sysctl/index.js";
import { type ConfigFormat, linkName, linkSysctl, statedIpv6, treeOf } from "#model/index.js";
import { bootFiles } from "../../test/real-tools/evaluate.js";
import { describeIpv6 } from "../../test/real-tools/ipv6-trials.js";

const PATHS = { uci: "network", nixos: "m.nix", networkd: "0.network", ifupdown: "interfaces" } as const;

/** `|` separates lines. */
function boot(dialect: ConfigFormat & keyof typeof PATHS, text: string, os: "other" | "proxmox" = "other") {
  const tool = { dialect, entry: PATHS[dialect], host: { os, versions: {} } } as const;
  const files = { [tool.entry]: `${text.replaceAll("|", "\n")}\n` };
  const booted = bootFiles(tool, { name: "", ports: ["e0", "e1", "e2"], files });
  return { ...booted, lines: describeIpv6(booted.host, tool).split("\n") };
}

const uci = (name: string, link: string): string =>
  `config interface ${name}|option device ${link}|option proto static`;
const LAN = `${uci("lan", "e0")}|list ip6addr fd00::2/64`;
const STANZA = "auto e0|iface e0 inet6 static|address fd00::2/64";
const UNIT = "[Match]|Name=e0|[Network]|Address=fd00::2/64";
const nix = (more: string): string =>
  `{ x, ... }: { networking = { useDHCP = false; interfaces.e0.ipv6.addresses = [ { address = "fd00::2"; prefixLength = 64; } ]; ${more} }; }`;

describe("netifd", () => {
  it("gives IPv6 routes the interface's metric and table", () => {
    const { lines, issues } = boot(
      "uci",
      `${LAN}|option ip6gw fd00::1|option metric 5|option ip6table 7
config route6|option interface lan|option target fd01::/48|option gateway fe80::1|config rule6|option mark 3|option lookup 7`,
    );
    expect(issues).toEqual([]);
    expect(lines.filter((line) => /^unicast|table 7/.test(line))).toEqual([
      "rule 1 3 table 7",
      "rule 10000 fd00::2/128 table 7",
      "rule 20000 table 7",
      "rule 90000 table 7",
      "unicast ::/0 fd00::1 e0 table 7 metric 5 static",
      "unicast fd00::/64 e0 table 7 metric 5 static",
      "unicast fd01::/48 fe80::1 e0 table 7 metric 5 static",
    ]);
  });

  it("divides a prefix by hints, then by size", () => {
    const { host, lines } = boot(
      "uci",
      `config globals globals|option ula_prefix fd77::/48|${LAN}|option ip6assign 60
${uci("a", "e1")}|option ip6assign 64|${uci("b", "e2")}|option ip6assign 64|option ip6hint 3|option ip6ifaceid ::9`,
    );
    const assigned = host.ipv6?.addresses.filter(({ hasNoPrefixRoute }) => hasNoPrefixRoute);
    expect(assigned?.map(({ ip, length }) => `${ip}/${length}`)).toEqual([
      "fd77:0:0:10::1/60",
      "fd77::1/64",
      "fd77:0:0:3::9/64",
    ]);
    expect(lines).toContain("unicast fd77:0:0:10::/64 e0 table 254 metric 1024 static");
    expect(lines).toContain("unreachable fd77::/48 table 254 metric 2147483647 static");
  });
});

describe("IPv6 that is not understood", () => {
  it.each([
    ["ifupdown", `${STANZA}|up ip -6 route add default from fd00::/64 via fd00::1`],
    [
      "ifupdown",
      `${STANZA}|up for n in 1 2; do ip -6 addr add fd01::$n/64 dev e0; done|up ip -6 route add default via fd01::9`,
    ],
    ["ifupdown", `${STANZA}|gateway fd00::zz`],
    ["ifupdown", `${STANZA}|up sysctl -w net.ipv4.ip_forward=1 net.ipv6.conf.e0.mtu=1300`],
    ["ifupdown", `${STANZA}|up echo 1 > /proc/sys/net/ipv6/icmp/echo_ignore_all`],
    ["ifupdown", `${STANZA}|up ip addrlabel add prefix fd00::/64 label 99`],
    [
      "nixos",
      nix(
        '}; boot.kernel.sysctl = { "net.ipv6.conf.e0.use_oif_addrs_only" = 1; "net.ipv6.icmp.echo_ignore_all" = 0;',
      ),
    ],
    ["networkd", `${UNIT}|Address=fd00::zz/64`],
    ["networkd", `${UNIT}|[Route]|Gateway=fd00::1|Source=fd00::/64`],
    ["uci", `${LAN}|config route6|option interface lan|option target ::/0|option source fd00::/64`],
    ["nixos", nix("defaultGateway6 = x;")],
  ] as const)("leaves IPv4 known in %s: %s", (dialect, text) => {
    const { host, issues } = boot(dialect, text);
    expect([host.unmodelled.length, host.ipv6?.unmodelled.length]).toEqual([0, 1]);
    expect(issues.map(({ severity }) => severity)).toEqual(["unmodelled"]);
  });
});

describe("A gateway that is not on the link", () => {
  it.each([
    ["networkd", `${UNIT}|Gateway=fd09::1`],
    ["uci", `${LAN}|option ip6gw fd09::1`],
    ["nixos", nix('defaultGateway6 = "fd09::1";')],
  ] as const)("is refused in %s", (dialect, text) => {
    expect(boot(dialect, text).issues).toMatchObject([
      { code: "boot/refused-route", hint: expect.stringContaining("(`fd00::/64`)") },
    ]);
  });
});

describe("`inet6 auto` on Proxmox VE", () => {
  it.each([
    ["", 2],
    ["iface e0 inet static|address 10.0.0.2/24", 1],
  ])("after %j leaves `accept_ra` at %d", (first, value) => {
    const { host } = boot(
      "ifupdown",
      `auto e0 e1|${first}|iface e0 inet6 auto|iface e1 inet6 static|address fd00::2/64`,
      "proxmox",
    );
    expect(host.ipv6 && linkSysctl(host.ipv6.sysctls, linkName("e0"), "accept_ra")).toBe(value);
  });
});

describe("networkd", () => {
  it("gives an IPv6 address no broadcast address, which edits could not compare", () => {
    const files = new Map([
      ["0.network", "[Match]\nName=e0\n[Address]\nAddress=fd00::2/64\nBroadcast=10.0.0.255\n"],
    ]);
    expect(statedIpv6(readNetworkd(treeOf(files), "0.network"))).toMatchObject([{ broadcast: null }]);
  });
});

it("IPv6 sysctls that change no packet's way have no issue", () => {
  const line =
    "up sysctl net.ipv6.conf.e0.dad_transmits=0 net.ipv6.route.max_size=9 net.ipv6.icmp.echo_ignore_all=0";
  expect(boot("ifupdown", `${STANZA}|${line}`).issues).toEqual([]);
});

it.each([
  ["", ["e1"]],
  ["dhcpcd.IPv6rs = true;", ["e0", "e1"]],
  ["dhcpcd.IPv6rs = false;", []],
  ['dhcpcd.extraConfig = "ipv6rs\\ninterface e1\\nnoipv6rs";', ["e0"]],
  ['dhcpcd.extraConfig = "interface e1\\nipv6only";', ["e1"]],
])("dhcpcd on NixOS, with a static address on e0 and %j, takes advertisements on %j", (more, links) => {
  const text = nix(`interfaces.e0.useDHCP = true; interfaces.e1.useDHCP = true; ${more}`);
  const { ipv6Daemons = [] } = readNixos(treeOf(new Map([["m.nix", text]])), "m.nix");
  expect(ipv6Daemons.map(({ link }) => link)).toEqual(links);
});

it("sysctl.d reports an IPv6 key that no step holds", () => {
  const files = new Map([
    ["etc/sysctl.conf", "net.ipv6.conf.all.use_tempaddr = 2\nnet.ipv6.conf.e0.mtu = 1300\n"],
  ]);
  expect(readSysctlFiles(treeOf(files), "etc").issues).toMatchObject([
    { isOfIpv6: true, source: { line: 2 } },
  ]);
});
