import { describe, expect, it } from "vitest";
import {
  DEFAULT_RULES,
  type FdbEntry,
  type Host,
  type Lease,
  linkName,
  type Operation,
  operation,
  type StagedHost,
  viewOf,
} from "#model/index.js";
import { formatPrefix, IPV6, mac } from "#model/ip/index.js";
import { filtersOf, saved } from "../../../../test/builders/firewall-builder.js";
import {
  buildHost,
  buildSnapshot,
  flannelType,
  type HostSketch,
  ip,
  type LinkSketch,
  net,
} from "../../../../test/builders/fleet-builder.js";
import { runIpv6 } from "../../../../test/builders/ipv6-builder.js";
import { findBystanders } from "./bystanders.js";
import { classifyHosts } from "./classes.js";
import { findHomes } from "./homes.js";
import { networkName } from "./names.js";
import { findRuleFacts } from "./rule-facts.js";
import { sourceNetworksOf } from "./source-networks.js";

/** What a host has besides its address, which is `own`. */
type Trait = (own: string) => {
  readonly sketch?: HostSketch;
  readonly host?: Partial<Host>;
  readonly operation?: Operation;
};

const [E0, E1] = [linkName("e0"), linkName("e1")];
const ISSUE = { code: "a", severity: "unmodelled", message: "", source: null, hint: "" } as const;
const ENTRY: FdbEntry = {
  mac: mac([2, 9, 9, 9, 9, 9]),
  link: E0,
  master: null,
  vlan: null,
  remote: null,
  isPermanent: true,
};

const plain: Trait = () => ({});
const has =
  (host: Partial<Host>): Trait =>
  () => ({ host });
const ran =
  (step: Operation): Trait =>
  () => ({ operation: step });
const link =
  (e1: LinkSketch): Trait =>
  () => ({ sketch: { links: { e1 } } });
const routes =
  (...all: string[]): Trait =>
  (own) => ({ sketch: { routes: all.map((text) => text.replace("OWN", own)) } });
const neighbour =
  (text: string): Trait =>
  () => ({ sketch: { neighbours: [`${text} dev e0`] } });
const policy =
  (side: "from" | "to", text: string): Trait =>
  (own) => ({
    host: {
      rules: DEFAULT_RULES.map((rule, at) =>
        at === 1 ? { ...rule, [side]: net(text.replace("OWN", own)) } : rule,
      ),
    },
  });
const lease = (more: Partial<Lease>): Trait =>
  has({ unmodelled: [{ ...ISSUE, lease: { link: E0, kind: "wired", routes: [], ...more } }] });
const rule =
  (text: string, sets = ""): Trait =>
  (own) => ({
    host: filtersOf(buildHost("a", {}), {
      "iptables-nft.txt": saved(text.replace("OWN", own).split("; ")),
      "ipset.txt": sets.replace("OWN", own),
    }),
  });
const drop = (match: string): Trait => rule(`-A INPUT ${match} -j DROP`);
const inSet = (type: string, entry: string, name = "s"): Trait =>
  rule(
    `-A INPUT -m set --match-set ${name} src,dst -j DROP`,
    `create s ${type}\nadd s ${entry}\ncreate l list:set\nadd l s\n`,
  );
const dnat = (to: string, more = ""): Trait =>
  rule(`-t nat -A OUTPUT -p tcp -j DNAT --to-destination ${to}${more}`);

function fleetOf(...traits: readonly Trait[]) {
  const parts = traits.map((trait, at) => trait(`10.0.0.${at + 1}`));
  const sketches = parts.map(({ sketch }, at) => [
    `h${at}`,
    { ...sketch, links: { e0: { on: "s", addresses: [`10.0.0.${at + 1}/24`] }, ...sketch?.links } },
  ]);
  const { hosts: built, segments } = buildSnapshot(Object.fromEntries(sketches));
  const hosts = [...built.values()].map((host, at): StagedHost => {
    const { host: more, operation: step } = parts[at] ?? {};
    return {
      id: host.id,
      stages: [{ ...host, ...more }],
      ...(step && { way: { operations: [step], left: [host], starts: [0, 1] } }),
    };
  });
  return { hosts, segments, classes: classifyHosts(hosts, segments) };
}

describe("Hosts", () => {
  const classesOf = (one: Trait, other: Trait): string => {
    const { names } = fleetOf(one, one, other, other).classes;
    return names.map((name) => names.indexOf(name)).join("");
  };
  const [VIA_8, VIA_9] = ["default via 10.0.0.8", "default via 10.0.0.9"];
  const tunnel =
    (port: number): Trait =>
    (own) =>
      link({ type: { ...flannelType(own, "e0"), ...{ port } } })(own);
  const peer =
    (text: string): Trait =>
    (own) => ({
      host: { addresses: [operation.address({ link: E0, ip: ip(own), length: 32, peer: ip(text) })] },
    });

  it.each<[string, Trait, Trait]>([
    ["a gateway", routes(VIA_8), routes(VIA_9)],
    ["the order of rival routes", routes(VIA_8, VIA_9), routes(VIA_9, VIA_8)],
    ["a metric", routes(VIA_8), routes(`${VIA_8} metric 5`)],
    ["a preferred source", routes(VIA_8), routes(`${VIA_8} src OWN`)],
    ["a rule's source", policy("from", "OWN/32"), policy("from", "10.7.0.0/16")],
    ["a rule's destination", policy("to", "OWN/32"), plain],
    ["a peer", peer("10.7.0.1"), peer("10.7.0.2")],
    [
      "a flag of an address",
      link({ addresses: ["10.7.0.1/32"] }),
      link({ addresses: ["10.7.0.1/32 noprefixroute"] }),
    ],
    ["a shared MAC address", link({}), link({ mac: ENTRY.mac })],
    ["the lack of a MAC address", link({}), link({ mac: null })],
    [
      "a VLAN ID",
      link({ type: { kind: "vlan", id: 5, lower: E0 } }),
      link({ type: { kind: "vlan", id: 6, lower: E0 } }),
    ],
    ["a tunnel's port", tunnel(1), tunnel(2)],
    ["a proxy entry", neighbour("10.0.0.9"), neighbour("proxy 10.0.0.9")],
    ["a forwarding entry", has({ fdb: [ENTRY] }), has({ fdb: [{ ...ENTRY, remote: ip("10.7.0.1") }] })],
    ["what is not modelled", has({ unmodelled: [ISSUE] }), has({ unmodelled: [{ ...ISSUE, code: "b" }] })],
    ["the kind of a lease", lease({}), lease({ kind: "uplink" })],
    [
      "an unread firewall",
      has({ filter: { issue: ISSUE, seesBridged: true } }),
      has({ filter: { issue: ISSUE, seesBridged: false } }),
    ],
    [
      "a flushed link",
      ran({ kind: "neighbour-flush", link: E0 }),
      ran({ kind: "neighbour-flush", link: E1 }),
    ],
    ["a dropped address", drop("-d OWN"), drop("-d 10.7.0.0/16")],
    ["a dropped field", drop("-d OWN"), drop("-s OWN")],
    ["a dropped link", drop("-i e0"), drop("-i e1")],
    ["a dropped mark", drop("-m mark --mark 1/1"), drop("-m mark --mark 1/3")],
    ["a dropped protocol", drop("-p tcp"), drop("-p udp")],
    ["an ipset", inSet("hash:net", "OWN"), inSet("hash:net", "10.7.0.0/16")],
    ["an ipset in a list", inSet("hash:net", "OWN", "l"), inSet("hash:net", "10.7.0.0/16", "l")],
    ["a port in an ipset", inSet("hash:ip,port", "OWN,tcp:22"), inSet("hash:ip,port", "OWN,tcp:23")],
    ["a translated address", dnat("OWN"), dnat("10.7.0.1")],
    [
      "a rule that only translated packets meet",
      dnat("10.7.0.1:81", "; -A INPUT -d 10.7.0.1 -p tcp --dport 81 -j DROP"),
      dnat("10.7.0.1:81", "; -A INPUT -d 10.7.0.2 -j DROP"),
    ],
  ])("fall into two classes by %s", (_, one, other) => expect(classesOf(one, other)).toBe("0022"));

  it.each<[string, Trait, Trait]>([
    [
      "the order of unrelated routes",
      routes(VIA_8, "10.7.0.0/16 dev e0"),
      routes("10.7.0.0/16 dev e0", VIA_8),
    ],
    ["the names of chains", rule("-A INPUT -j a; -A a -j DROP"), rule("-A INPUT -j b; -A b -j DROP")],
    ["rules for single pods", drop("-d 10.42.0.1"), drop("-d 10.42.0.2")],
    ["such elements of an ipset", inSet("hash:ip", "10.42.0.1"), inSet("hash:ip", "10.42.0.2")],
  ])("stay in one class despite %s", (_, one, other) => expect(classesOf(one, other)).toBe("0000"));

  it.each<[string, Trait, boolean]>([
    ["a range of addresses", dnat("10.7.0.1-10.7.0.2"), false],
    ["a range of ports", dnat(":81-82"), false],
    ["one port", dnat(":81"), true],
    ["a range of source ports", rule("-t nat -A POSTROUTING -p tcp -j MASQUERADE --to-ports 81-82"), true],
  ])("that translate to %s", (_, trait, isComparable) => {
    expect(findRuleFacts(fleetOf(trait).hosts.flatMap(({ stages }) => stages)) !== null).toBe(isComparable);
  });

  const br0 = { type: { kind: "bridge", isVlanAware: false } } as const;
  it.each<[string, Trait, string]>([
    ["nothing special", plain, "0,1,2"],
    ["a route through the third", routes("default via 10.0.0.3"), "0,1"],
    ["a shared address", link({ addresses: ["10.7.0.1/32"] }), "2"],
    ["a shared MAC address", link({ mac: ENTRY.mac }), "2"],
    ["one without carrier", link({ mac: ENTRY.mac, hasCarrier: false }), "0,1,2"],
    ["a link without one", link({ mac: null }), "0,1,2"],
    ["proxy ARP", () => ({ sketch: { sysctls: { ip_forward: 1, "conf.e0.proxy_arp": 1 } } }), "2"],
    ["a lease", lease({}), "2"],
    ["WireGuard", has({ wireguard: [] }), "2"],
    ["a tunnel's entry", has({ fdb: [ENTRY] }), "0,1,2"],
    ["a bridge's entry for a stranger", has({ fdb: [ENTRY, { ...ENTRY, master: E1 }] }), "2"],
    [
      "a bridge between segments",
      () => ({ sketch: { links: { br0, e1: { on: "t", master: "br0" }, e2: { on: "u", master: "br0" } } } }),
      "2",
    ],
  ])("of which the first two have %s leave these bystanders", (_, trait, expected) => {
    const { hosts, segments, classes } = fleetOf(trait, trait, plain);
    expect([...findBystanders(hosts, segments, classes)].join()).toBe(expected);
  });
});

it.each([
  ["10.1.0.1/24", "10.2.0.1/24", "10.1.0.9/32 10.1.0.128/25 10.1.0.0/24", "10.1.0.0/16 127.0.0.1/32"],
  ["10.1.0.1/24", "10.1.0.0/32", "10.1.0.255/32", "10.1.0.9/32 10.1.0.0/24"],
  ["10.1.0.1/24", "10.1.0.7/32", "10.1.0.1/32", "10.1.0.9/32"],
  ["10.1.0.1/8", "9.0.0.1/8", "10.7.0.0/16", "11.0.0.1/32"],
  ["10.1.0.1/7", "9.0.0.1/8", "10.1.0.1/32", "10.7.0.0/16 10.0.0.0/7"],
  ["10.1.0.0/31", "10.1.0.1/31", "10.1.0.0/32", "10.1.0.0/31"],
  ["fd00::1/32", "fd01::1/64", "fd00::9/128", "fe80::9/128"],
  ["fd00::1/31", "fd02::1/64", "fd00::/128", "fd00::9/128"],
])(
  "A host at %s beside one at %s is the home of %s, and none is that of %s",
  (own, other, homed, homeless) => {
    const hosts = [own, other].map((address, at) => {
      const host = buildHost(
        `h${at}`,
        { links: { e0: { [own.includes(":") ? "ipv6" : "addresses"]: [address] } } },
        at,
      );
      return { id: host.id, stages: [host.ipv6 ? viewOf(host, IPV6) : host] };
    });
    const homesOf = (names: string) => [
      ...new Set(names.split(" ").map((name) => findHomes(hosts).homeOf(networkName(net(name)))?.host)),
    ];
    expect([homesOf(homed), homesOf(homeless)]).toEqual([[0], [undefined]]);
  },
);

it.each([
  ["addr fd01::1/64 dev e0", "fd00::/16 fd01::/16"],
  ["addr fd00::2/64 dev e0", ""],
  ["addr fd00::2/48 dev e0", "fd00::/49"],
  ["addr fd01::1/64 dev e0 tentative", ""],
  ["addr fd01::1/64 dev e1", ""],
  ["addr fd01::1/64 dev e1; route default blackhole", ""],
  ["addr fd01::1/64 dev e1 deprecated", "fd00::/16 fd01::/16"],
  ["addr fd01::1/64 dev e1; route default dev e2", "fd00::/16 fd01::/16"],
  ["addr fd01::1/64 dev e1; route default from fd01::/64 dev e1", "fd00::/16 fd01::/16"],
])("Besides fd00::1/64 on e0, `%s` makes the source depend on the networks `%s`", (lines, expected) => {
  const host = runIpv6(
    buildHost("a", { links: { e0: {}, e1: {}, e2: {} } }),
    "addr fd00::1/64 dev e0",
    ...lines.split("; "),
  );
  expect(sourceNetworksOf(viewOf(host, IPV6)).map(formatPrefix).sort().join(" ")).toBe(expected);
});
