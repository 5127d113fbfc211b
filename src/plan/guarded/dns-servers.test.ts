import { describe, expect, it } from "vitest";
import { comparePlanParts, guardedStepsOf, type PlanFile } from "#plan/file/index.js";
import { type Files, planFiles } from "../../../test/builders/plan-files.js";

const UNIT = "[Match]\nName=e0\n[Network]\nAddress=10.0.0.2/24\nDNS=10.0.0.1\n";
const UCI =
  "config interface 'lan'\n option device 'e0'\n option proto 'static'\n option ipaddr '10.0.0.2/24'\n";
const NETPLAN = "network:\n  version: 2\n  ethernets:\n    e0:\n      addresses: [10.0.0.2/24]\n      @\n";
const NIXOS = `{ outside, ... }: {
  networking.useDHCP = false;
  systemd.network.enable = true;
  systemd.network.networks.lan = { matchConfig.Name = "e0"; address = [ "10.0.0.2/24" ]; };
  @
}\n`;
const RESOLVED = "etc/systemd/resolved.conf";

/** Each host's entries and files. A test puts its lines in the place of `@`. */
const HOSTS = {
  networkd: ["debian", "{ networkd: a/e0.network }", { "e0.network": `${UNIT}@\n` }],
  keyfile: [
    "other",
    "{ networkmanager: a/e0.nmconnection }",
    {
      "e0.nmconnection":
        "[connection]\nid=a\ntype=ethernet\ninterface-name=e0\n[ipv6]\nmethod=auto\n[ipv4]\nmethod=manual\naddress1=10.0.0.2/24\n@\n",
    },
  ],
  netplan: ["debian", "{ netplan: a/50.yaml }", { "50.yaml": NETPLAN }],
  passthrough: [
    "debian",
    "{ netplan: a/50.yaml }",
    { "50.yaml": `${NETPLAN}      renderer: NetworkManager\n` },
  ],
  ifupdown: [
    "debian",
    "{ ifupdown: a/interfaces }",
    { interfaces: "auto e0\niface e0 inet static\n address 10.0.0.2/24\n @\n" },
  ],
  uci: ["openwrt", "{ uci: a/network }", { network: `${UCI} @\n` }],
  dnsmasq: ["openwrt", "{ uci: a/network }, { uci: a/dhcp }", { network: UCI, dhcp: "config dnsmasq\n @\n" }],
  nixos: ["nixos", "{ nixos: a/host.nix }", { "host.nix": NIXOS }],
  "resolv.conf": ["debian", "{ networkd: a/e0.network }", { "e0.network": UNIT, "etc/resolv.conf": "@\n" }],
  "drop-in": [
    "debian",
    "{ networkd: a/e0.network }",
    {
      "e0.network": UNIT,
      [RESOLVED]: "[Resolve]\nDNS=10.0.0.7\n",
      [`${RESOLVED}.d/a.conf`]: "[Resolve]\n@\n",
    },
  ],
  overridden: [
    "debian",
    "{ networkd: a/e0.network }",
    { "e0.network": UNIT, [RESOLVED]: "[Resolve]\n@\n", [`${RESOLVED}.d/a.conf`]: "[Resolve]\nDNS=\n" },
  ],
} as const;

function plan(host: keyof typeof HOSTS, lines: string, old = ""): PlanFile {
  const [os, entries, files] = HOSTS[host];
  const side = (name: string, text: string): Files =>
    Object.fromEntries(
      Object.entries(files).map(([path, whole]) => [`${name}/a/${path}`, whole.replace("@", text)]),
    );
  const { file, outcome } = planFiles({
    "pointsman.yaml": `version: 1\nname: x\nhosts: { a: { os: ${os}, configuration: [${entries}] } }\nsegments: { lan: { ports: [{ host: a, link: e0 }] } }\n`,
    ...side("before", old),
    ...side("after", lines),
  });
  if (file?.result !== "guarded") throw new Error(`expected a guarded plan, found ${outcome.kind}`);
  return file;
}

const queriedBy = (file: PlanFile): string =>
  guardedStepsOf(file)
    .flatMap(({ newDnsServers = [] }) => newDnsServers)
    .join(" ");
const caveatsOf = (file: PlanFile): string =>
  (file.caveats ?? []).flatMap(({ kind, message }) => (kind === "dns" ? message : [])).join("\n");

describe("A new DNS server", () => {
  it.each([
    ["networkd", "DNS=10.0.0.53:53", "10.0.0.53"],
    ["networkd", "DNS=10.0.0.1:53 10.0.0.1:5353", "10.0.0.1:5353"],
    ["networkd", "DNS=10.0.0.53:54%e0#dns.lan \\\n [FD00:0::53]:54", "10.0.0.53:54 [fd00::53]:54"],
    ["networkd", "DNS=fe80::1 [fe80::2]:54%2", "fe80::1%e0 [fe80::2]:54%2"],
    ["networkd", "DNS=10.0.0.52\nDNS=\nDNS=10.0.0.53", "10.0.0.53"],
    ["networkd", "DNS=10.0.0.53#dns.lan\nDNSOverTLS=opportunistic", "10.0.0.53"],
    ["keyfile", "dns=10.0.0.52#dns.lan;dns+udp://10.0.0.53:54;", "10.0.0.52 10.0.0.53:54"],
    ["keyfile", "[ipv6]\ndns=dns+udp://[fe80::1%e0]:54;fd00::53;", "[fe80::1]:54%e0 fd00::53"],
    ["netplan", 'nameservers: { addresses: [10.0.0.53, "fe80::1"] }', "10.0.0.53 fe80::1%e0"],
    [
      "passthrough",
      'networkmanager: { passthrough: { ipv4.dns: "dns+udp://10.0.0.53:54;" } }',
      "10.0.0.53:54",
    ],
    ["ifupdown", "dns_nameservers fe80::1%e0 # not 10.0.0.52", "fe80::1%e0"],
    ["uci", "option dns '10.0.0.53 fd00::53'", "10.0.0.53 fd00::53"],
    [
      "dnsmasq",
      "list server '10.0.0.53#54'\n list server '/corp/fd00::53#54@e0'",
      "10.0.0.53:54 [fd00::53]:54",
    ],
    ["dnsmasq", "list server '/lan/'\n list server '/www.lan/#'", ""],
    ["nixos", 'networking.nameservers = [ "10.0.0.53:54#dns.lan" ];', "10.0.0.53:54"],
    ["nixos", 'systemd.network.networks.lan.dns = [ "fe80::1" ];', "fe80::1%e0"],
    ["nixos", 'services.resolved.extraConfig = "DNS=10.0.0.53:54";', "10.0.0.53:54"],
    ["nixos", 'services.resolved.settings.Resolve.DNS = [ "10.0.0.53:54" ];', "10.0.0.53:54"],
    ["resolv.conf", "nameserver fe80::1%e0", "fe80::1%e0"],
    ["drop-in", "DNS=10.0.0.7 10.0.0.53:54\nFallbackDNS=10.0.0.9", "10.0.0.53:54 10.0.0.9"],
    ["overridden", "DNS=10.0.0.53", ""],
  ] as const)("in %s, written as %j, is queried as %j", (host, lines, servers) => {
    const file = plan(host, lines);
    expect(queriedBy(file)).toBe(servers);
    expect(caveatsOf(file)).not.toContain("not queried");
  });

  it("is also one that a reset no longer hides", () => {
    expect(queriedBy(plan("drop-in", "", "DNS="))).toBe("10.0.0.7");
  });

  it.each([
    ["networkd", "DNS=10.0.0.53:853#dns.lan\nDNSOverTLS=yes", "10.0.0.53:853"],
    ["networkd", "DNS=127.0.0.1:5353", "127.0.0.1:5353"],
    ["networkd", "DNS=[fd00::53] 10.0.0.53:65536 10.0.0.53:0", "a/e0.network:6"],
    ["keyfile", "dns=dns+tls://10.0.0.53#dns.lan;", "10.0.0.53"],
    ["keyfile", "dns=10.0.0.53:53;", "a/e0.nmconnection:10"],
    ["ifupdown", "dns-nameservers 10.0.0.53:53", "a/interfaces:4"],
    ["uci", "list dns '10.0.0.53#54'", "a/network:5"],
    ["dnsmasq", "list server 'dns.lan'", "a/dhcp:2"],
    ["nixos", "networking.nameservers = outside.servers;", "a/host.nix:5"],
    ["nixos", "systemd.network.networks.lan.dns = [ outside.server ];", "a/host.nix:5"],
    [
      "nixos",
      'networking.nameservers = [ "10.0.0.53" ]; services.resolved.dnsovertls = "true";',
      "10.0.0.53",
    ],
    ["resolv.conf", "nameserver 10.0.0.53:54", "/etc/resolv.conf:1"],
    ["drop-in", "DNS=fe80::1", "fe80::1"],
    ["drop-in", "DNSOverTLS=yes", "10.0.0.1"],
  ] as const)("in %s, written as %j, is not queried, and the plan names %s", (host, lines, label) => {
    const file = plan(host, lines);
    expect(queriedBy(file)).toBe("");
    expect(caveatsOf(file)).toContain(`\`${label}\``);
  });

  it("that a stored plan lacks is a difference", () => {
    const again = plan("networkd", "DNS=10.0.0.53:53");
    const steps = guardedStepsOf(again).map(({ newDnsServers: _, ...step }) => step);
    const stored = { ...again, guarded: { batches: [steps] } };
    expect(comparePlanParts(stored, again, ["files"]).map(({ part }) => part)).toEqual(["files"]);
  });
});

it.each([
  ["keyfile", "dns=10.0.0.53;", "dns=10.0.0.53;\n[connection]\ndns-over-tls=2"],
  ["nixos", "", 'services.dnsmasq.settings.server = [ "10.0.0.53" ];'],
] as const)("A line of %s is not modelled just because its reader keeps it for DNS", (host, old, lines) => {
  expect(() => plan(host, lines, old)).toThrow("found unknown");
});
