import { describe, expect, it } from "vitest";
import type { FilterExpression, PacketField, Test } from "#model/filter/index.js";
import {
  compareRoutes,
  type FilterChain,
  type Firewall,
  type Host,
  hostId,
  type IpSet,
  linkName,
  mapHosts,
  type Overlay,
  type OverlayNode,
  operation,
  type Port,
  type Snapshot,
  type StagedHost,
  tryOperation,
  type VirtualServer,
  type WireguardPeer,
} from "#model/index.js";
import { formatIp, ipv4, LIMITED_BROADCAST } from "#model/ip/index.js";
import { filtersOf, saved } from "../../../../test/builders/firewall-builder.js";
import { ip, net } from "../../../../test/builders/fleet-builder.js";
import { changeHost, fleet, macOf, sure } from "../../../../test/builders/fleet-text.js";
import { compiled, stagesOf, statesOf, trace } from "../../../../test/builders/walk-builder.js";
import { findBystanders } from "./bystanders.js";
import { classifyHosts } from "./classes.js";
import { findFixedNetworks, narrowestAround } from "./fixed-networks.js";
import { eachClaim, findHomes } from "./homes.js";
import { isMacName, type Name, networkName } from "./names.js";
import { findOverlayTables, readOverlay } from "./overlay-facts.js";
import { findRuleFacts, type RuleFacts } from "./rule-facts.js";
import { sourceNetworksOf } from "./source-networks.js";

const E0 = linkName("e0");
const FOUR =
  "a: e0 on=lan mac=1 10.0.0.1/24; b: e0 on=lan mac=2 10.0.0.2/24; c: e0 on=lan mac=3 10.0.0.3/24; d: e0 on=lan mac=4 10.0.0.4/24; a:";
const SIX = FOUR.replace(/10.0.0.(\d)\/24/g, "fd00::$1/64");

/** The same statements for each host; `#` is its number. */
const everywhere = (text: string) =>
  [..."abcd"].map((name, index) => `${name}: ${text.replaceAll("#", `${index + 1}`)}`).join(";");
const groupsOf = (names: readonly string[]) =>
  [...new Set(names)].map((name) => [..."abcd"].filter((_, host) => names[host] === name).join("")).join(" ");
const classesOf = (site: Snapshot, hosts = stagesOf(site)) =>
  groupsOf(classifyHosts(hosts, site.segments).names);

it.each([
  ["", "abcd"],
  [everywhere("rule 5 from=10.0.0.#/32"), "abcd"],
  ["rule 5 from=10.0.0.3/32 to=10.0.0.4/32", "a b c d"],
  ["rule 5 to=10.0.0.3/32; b: rule 5 to=10.0.0.3/32", "ab c d"],
  ["route 10.0.0.3 via 10.0.0.3; route 10.0.0.4 via 10.0.0.4", "a b cd"],
  ["route 10.0.0.3 via 10.0.0.4; b: route 10.0.0.3 via 10.0.0.4", "ab c d"],
  ["route 10.0.0.3 via 10.0.0.4; b: route 10.0.0.4 via 10.0.0.3", "a b c d"],
  ["d: e1; a: route 10.0.0.2 via 10.0.0.4; route 10.0.0.3 via 10.0.0.4", "a bc d"],
  ["route default via 10.0.0.3; route default via 10.0.0.4", "a b c d"],
  [
    "route 8.0.0.0/8 dev e0; route 9.0.0.0/8 dev e0; b: route 9.0.0.0/8 dev e0; route 8.0.0.0/8 dev e0",
    "ab cd",
  ],
  ["neigh 10.0.0.3 lladdr 3 dev e0; neigh 10.0.0.4 lladdr 4 dev e0", "a b cd"],
  ["fdb 3 dev=e0", "a bd c"],
  [everywhere("t vxlan=1 local=fd00::#; fdb 9 dev=t dst=fd00::9#"), "abcd"],
  [everywhere("t vxlan=1"), "abcd"],
  [everywhere("t vxlan=1 local=10.9.0.#"), "abcd"],
  [everywhere("t vxlan=# local=10.0.0.#"), "a b c d"],
  [everywhere("v vlan=# lower=e0"), "a b c d"],
  [everywhere("e1 10.#.0.1/24"), "abcd"],
  [everywhere("e1 10.#.0.#/24"), "a b c d"],
  [`${everywhere("e1 10.#.0.1/24")}; route 10.2.0.0/15 dev e0`, "a bc d"],
  [everywhere("rule 5 to=10.0.0.2/31"), "ad bc"],
  [everywhere("lease e0 wired 10.0.0.2/31"), "ad bc"],
  ["unread-filter; b: unread-filter bridged", "a b cd"],
  [everywhere(`-A INPUT -m mac --mac-source ${macOf(3)} -j DROP`), "abd c"],
  [everywhere("-A INPUT -s 10.0.0.# -j DROP; -A INPUT -i e#; -A INPUT -s 8.8.8.# -j DROP"), "abcd"],
])("With `%s`, the classes are `%s`", (text, expected) => {
  expect(classesOf(fleet(FOUR, text))).toEqual(expected);
});

it.each([
  ["route default from fd00::3/128 dev e0", "a bd c"],
  [everywhere("route default from fd00::2/127 dev e0"), "ad bc"],
  [everywhere("fdb 9 dev=e0 dst=10.0.0.#"), "abcd"],
  ["e0 2001::1/128; b: e0 2001:1::1/128; c: e0 2001:1::2/128", "a bc d"],
])("In IPv6 with `%s`, the classes are `%s`", (text, expected) => {
  expect(classesOf(fleet(SIX, text))).toEqual(expected);
});

const peerAt = (endpoint: WireguardPeer["endpoint"], ...allowed: string[]): Partial<Host> => ({
  wireguard: [
    {
      name: E0,
      key: "A",
      port: 51,
      mark: 0,
      peers: [{ key: "B", hasPresharedKey: false, isKeptAlive: false, endpoint, allowed: allowed.map(net) }],
    },
  ],
});

it.each<[Partial<Host>, string]>([
  [peerAt(null), "a bcd"],
  [peerAt("ipv6", "10.0.0.2/31"), "a bc d"],
  [peerAt({ address: ip("10.0.0.3"), port: 51 }), "a bd c"],
  [
    {
      owners: {
        service: null,
        podNetworks: [],
        virtualAddresses: [],
        announced: { link: E0, ip: ip("10.0.0.1") },
      },
    },
    "a bcd",
  ],
])("If one host has %j, the classes are `%s`", (more, expected) => {
  expect(classesOf(changeHost(fleet(FOUR), "a", () => more))).toEqual(expected);
});

it("An etcd member has a class of its own, but packets cannot tell it apart", () => {
  const site = changeHost(fleet(FOUR), "a", () => ({ etcdPeer: ip("10.0.0.1") }));
  const { names, twins } = classifyHosts(stagesOf(site), site.segments);
  expect([groupsOf(names), groupsOf(twins)]).toEqual(["a bcd", "abcd"]);
});

it("Hosts differ by the links that they flush", () => {
  const site = fleet(FOUR);
  const links = [E0, null, linkName("e1"), null];
  const hosts = stagesOf(site).map(
    (host, index): StagedHost => ({
      ...host,
      way: { left: [], starts: [0], operations: [{ kind: "neighbour-flush", link: links[index] ?? null }] },
    }),
  );
  expect(classesOf(site, hosts)).toBe("a bd c");
});

it.each([
  [3, "ab c d"],
  [4, "a b c d"],
])("In a long table, a changed route still names its gateway (%i)", (last, expected) => {
  const site = fleet(
    FOUR,
    ...Array.from({ length: 16 }, (_, index) => everywhere(`route 8.${index}.0.0/16 dev e0`)),
  );
  const hosts = [...site.hosts.values()].map((host, index) => {
    const route = operation.route({
      destination: net("9.0.0.0/8"),
      link: E0,
      gateway: ip(`10.0.0.${index === 0 ? 3 : last}`),
    });
    const first = { ...host, routes: host.routes.toSorted(compareRoutes) };
    return {
      id: host.id,
      stages: index < 2 ? [first, tryOperation(first, { kind: "route-add", route }), first] : [first],
    };
  });
  expect(classesOf(site, hosts)).toEqual(expected);
});

function overlaid(row: Partial<OverlayNode>, more: Partial<Overlay> = {}): Snapshot {
  const nodes = [..."abcd"].map((name, index) => ({
    host: hostId(name),
    subnet: net(`10.42.${index}.0/24`),
    mac: macOf(index + 1),
    address: ip(`10.0.0.${index + 1}`),
    ...(name === "a" && row),
  }));
  const overlay: Overlay = { table: { backend: "vxlan", nodes }, link: E0, apart: [], source: null };
  return mapHosts(fleet(FOUR), (host) => ({
    ...host,
    overlay: { ...overlay, ...(host.id === "a" && more) },
  }));
}

it.each<[Partial<OverlayNode>, Partial<Overlay>, string]>([
  [{}, {}, "abcd"],
  [{ mac: null }, {}, "a bcd"],
  [{ mac: macOf(3) }, {}, "a bd c"],
  [{ host: hostId("gone") }, {}, "a bcd"],
  [{}, { link: linkName("t") }, "a bcd"],
  [{}, { apart: [hostId("c")] }, "a bd c"],
  [{}, { apart: [hostId("gone")] }, "a bcd"],
])("If one node's row has %j and its overlay %j, the classes are `%s`", (row, more, expected) => {
  expect(classesOf(overlaid(row, more))).toEqual(expected);
});

const FORWARDS = "sysctl conf.default.forwarding=1";

it.each<[string, Snapshot, string]>([
  ["an unread module", fleet(FOUR, "issue nixos/missing-import"), "1,2,3"],
  ["a lease", fleet(FOUR, "lease e0 wired"), "1,2,3"],
  ["a bridge entry for its own address", fleet(FOUR, "fdb 1 dev=e0 master=br0; fdb 9 dev=e0"), "0,1,2,3"],
  ["a bridge entry for another", fleet(FOUR, "fdb 1 dev=e0 master=br0; fdb 9 dev=e0 master=br0"), "1,2,3"],
  ["a shared MAC address without a carrier", fleet(FOUR, "e1 mac=2 no-carrier; e2 mac=none"), "0,2,3"],
  ["a rule that names a host", fleet(FOUR, "rule 5 to=10.0.0.3/32"), "0,1,3"],
  ["a pod network", overlaid({}), "0,1,2,3"],
  ["a shared pod network", overlaid({ subnet: net("10.42.1.0/24") }), "2,3"],
  ["an unused anycast address", fleet(SIX, FORWARDS), "0,1,2,3"],
  [
    "an anycast address that is a gateway",
    fleet(SIX, FORWARDS, "b: route default via fd00:: dev e0"),
    "1,2,3",
  ],
  ["an anycast address that a host has", fleet(SIX, FORWARDS, "b: e0 fd00::/128"), "2,3"],
  [
    "an anycast address of its own",
    fleet(SIX, FORWARDS, "e1 fd05::1/64; route default via fd05:: dev e1"),
    "0,1,2,3",
  ],
])("If the first host has %s, the right hosts are bystanders", (_, site, expected) => {
  const hosts = stagesOf(site);
  expect([...findBystanders(hosts, site.segments, classifyHosts(hosts, site.segments))].join()).toEqual(
    expected,
  );
});

it.each<[string, string | null, string[]]>([
  ["10.0.0.1/30", null, ["10.0.0.1/32", "10.0.0.0/30", "10.0.0.3/32"]],
  ["10.0.0.0/31", null, ["10.0.0.0/32", "10.0.0.0/31"]],
  ["10.0.0.1/32", "10.0.0.9", ["10.0.0.1/32", "10.0.0.9/32"]],
  ["10.0.0.1/32", "255.255.255.255", ["10.0.0.1/32"]],
  ["0.0.0.0/32", null, []],
  ["fd00::1/64", null, ["fd00::1/128", "fd00::/64", "fd00::/128"]],
])("A host with %s and the broadcast address %s claims %j", (address, broadcast, expected) => {
  const { host } = compiled(`e0 mac=none ${address}; t vxlan=1 mac=none`);
  const addresses = host.addresses.map((own) => ({
    ...own,
    broadcast: broadcast === null ? null : ip(broadcast),
  }));
  const claimed: Name[] = [];
  eachClaim(
    {
      id: host.id,
      stages: [
        { ...host, addresses },
        { ...host, addresses: [...addresses] },
      ],
    },
    (name) => claimed.push(name),
  );
  expect(claimed).toEqual(expected.map(net).map(networkName));
});

it.each([
  ["10.0.0.1/8", "10.0.0.9/32", "1+9/32"],
  ["10.0.0.1/8", "10.0.0.0/7", null],
  ["10.0.0.1/7", "10.0.0.9/32", null],
  ["224.0.0.1/24", "224.0.0.9/32", null],
  ["10.0.1.1/24 10.0.0.1/16", "10.0.1.8/30", "4+264/30"],
  ["10.0.0.1/24 10.0.1.1/16", "10.0.0.0/20", "4+0/20"],
  ["10.0.0.1/24; b: e0 10.0.0.0/32", "10.0.0.9/32", null],
  ["10.0.0.1/24; b: e0 10.0.0.5/32; e1 10.5.0.1/24", "10.0.0.0/24", null],
  ["10.0.0.1/24; b: e0 10.0.1.0/32 9.0.0.1/32", "10.0.0.9/32", "1+9/32"],
  ["fd00::1/32", "fd00::9/128", "1+9/128"],
  ["fd00::1/31", "fd00::9/128", null],
  ["fe80::1/64", "fe80::9/128", null],
])("With `%s`, the place of %s among a host's names is %s", (text, name, place) => {
  const homes = findHomes(stagesOf(fleet(`e0 mac=none ${text}`)));
  expect(homes.homeOf(networkName(net(name)))).toEqual(place && { host: 0, place });
  expect([homes.homeOf(macOf(9)), homes.placeInNetwork(macOf(9))]).toEqual([null, null]);
});

it.each([
  ["10.0.0.0/24", "10.0.0.0/24"],
  ["10.0.0.0/20", "10.0.0.0/16"],
  ["127.0.0.9/32", "127.0.0.0/8"],
  ["fe90::1/128", "fe80::/10"],
  ["ff02::1/128", "ff00::/8"],
])("The narrowest fixed network around %s is %s", (name, expected) => {
  const hosts = stagesOf(
    fleet(name.includes(":") ? SIX : "e0 10.0.0.1/24,noprefixroute; route 10.0.0.0/16 dev e0"),
  );
  const key = networkName(net(name));
  expect(isMacName(key) || narrowestAround(findFixedNetworks(hosts, findHomes([]), []), key)).toEqual(
    networkName(net(expected)),
  );
});

it.each([
  ["", null, 0],
  ["rule 5 from=fd00::/64", null, 2],
  ["e0 fec0::1/64", null, 2],
  ["route default dev e2", null, 2],
  ["route default dev e2 unreachable", null, 0],
  ["", "e0", 0],
  ["", "e2", 2],
])(
  "With `%s` and an overlay on %s, the sources of two links compete for %i networks",
  (text, link, count) => {
    const { host } = compiled("e0 fd00::1/64; e1 fd01::1/64; e2", text);
    const overlay: Overlay = {
      table: { backend: "vxlan", nodes: [] },
      link: linkName(link ?? "e0"),
      apart: [],
      source: null,
    };
    expect(sourceNetworksOf(link === null ? host : { ...host, overlay })).toHaveLength(count);
  },
);

describe("The facts of a firewall", () => {
  const { host } = compiled("e0 10.0.0.1/24; chain ip input accept");
  const field = (name: PacketField): FilterExpression => ({ kind: "field", field: name });
  const element = (...values: number[]) => ({ key: values.map((from) => ({ from, to: from })), value: true });
  const among = (key: FilterExpression, ...elements: ReturnType<typeof element>[]): Test => ({
    kind: "in",
    key,
    elements,
    isNegated: false,
  });
  const IN_SET: Test = { kind: "ipset", name: "s", sides: ["source"] };
  const OWN = 0x0a000001;
  const far = (from: number) => Array.from({ length: 300 }, (_, index) => element(from + index));

  function factsOf(...given: (readonly [Test, Partial<Firewall>?])[]): RuleFacts[] | null {
    const hosts = given.map(([test, more]) => {
      const table = sure(host.firewall?.tables.at(-1));
      const chain: FilterChain = {
        ...sure(table.chain("input")),
        rules: [{ text: "", statements: [{ kind: "test", test }, { kind: "drop" }] }],
      };
      return {
        ...host,
        firewall: { ...sure(host.firewall), tables: [{ ...table, chain: () => chain }], ...more },
      };
    });
    const facts = findRuleFacts(hosts);
    return facts && [...facts.values()];
  }

  const withSet = (set: IpSet) => [IN_SET, { ipsets: new Map([["s", set]]) }] as const;
  const service = (number: number): VirtualServer => ({
    address: ipv4(9),
    port: { protocol: "tcp", number },
    servers: [],
    source: { file: "f", line: 1, column: 1 },
  });

  it.each<[string, readonly [Test, Partial<Firewall>?], number | undefined]>([
    [
      "a pair of address and port",
      [
        among(
          { kind: "concat", parts: [field("source"), field("destination-port")] },
          element(OWN, 22),
          element(OWN, 9),
        ),
      ],
      1,
    ],
    ["a long list", [among(field("source"), ...far(1), element(OWN))], 1],
    [
      "a set of address and port",
      withSet({
        kind: "elements",
        dimensions: ["port", "address", "bare-port"],
        isWritten: false,
        elements: () => [element(6, 9, OWN, 9)],
      }),
      1,
    ],
    ["an unknown set", withSet({ kind: "unknown", what: "" }), 0],
    [
      "a computed address",
      [among({ kind: "bits", operator: "&", left: field("source"), right: field("mark") }, element(1))],
      undefined,
    ],
    ["a wide constant", [among({ kind: "constant", value: 5n }, element(5))], 0],
    ["IPVS on another port", [IN_SET, { virtualServers: [service(9)] }], 0],
    ["IPVS on a port of the hosts", [IN_SET, { virtualServers: [service(9), service(22)] }], undefined],
  ])("name only the fleet's addresses in %s, or do not exist", (_, given, count) => {
    expect(factsOf(given)?.[0]?.names.length).toBe(count);
  });

  it.each<[string, Parameters<typeof factsOf>, number]>([
    [
      "long lists of foreign addresses",
      [[among(field("source"), ...far(1), element(OWN))], [among(field("source"), ...far(9), element(OWN))]],
      1,
    ],
    ["long lists of marks", [[among(field("mark"), ...far(1))], [among(field("mark"), ...far(9))]], 2],
    [
      "unread and empty IPVS tables",
      [
        [IN_SET, { virtualServers: null }],
        [IN_SET, { virtualServers: [] }],
      ],
      2,
    ],
  ])("compare %s by their effect", (_, given, shapes) => {
    expect(new Set(factsOf(...given)?.map(({ shape }) => shape)).size).toBe(shapes);
  });
});

it.each([
  [everywhere("-A INPUT -s fe80::/10 -j DROP"), "abcd"],
  [everywhere("-A INPUT -d ff02::1:ff00:1 -j DROP"), "a b c d"],
  ["e1 fd05::1/128 fd05::2/128; b: e1 fd05::3/128; c: e1 fd05::/128; d: e1 fd06::1/128", "a b c d"],
])("With `%s`, IPv6's discovery and source selection leave the classes `%s`", (text, expected) => {
  expect(classesOf(fleet(SIX, text))).toEqual(expected);
});

it("A peer's network, a following switch port and a later stage's rule each tell hosts apart", () => {
  const peer = operation.address({ link: E0, ip: ip("10.9.0.1"), peer: ip("10.0.0.0"), length: 30 });
  expect(
    classesOf(changeHost(fleet(FOUR), "a", ({ addresses }) => ({ addresses: [...addresses, peer] }))),
  ).toBe("a bc d");
  const site = fleet(FOUR, everywhere("e0 native=5"));
  const segments = site.segments.map(({ id, ports }) => ({
    id,
    ports: ports.map((port): Port => (port.host === "a" ? { ...port, followsHost: true } : port)),
  }));
  expect(classesOf({ ...site, segments })).toBe("a bcd");
  expect(classesOf(site, stagesOf(site, fleet(FOUR, "rule 5 to=10.0.0.2/31")))).toBe("a bc d");
});

it.each(["from", "to"])(
  "A shared list of rules with `%s` means something else on the host that it names",
  (side) => {
    const { rules } = compiled(`rule 5 ${side}=10.0.0.1/32`).host;
    expect(classesOf(mapHosts(fleet(FOUR), (host) => ({ ...host, rules })))).toBe("a bcd");
  },
);

it.each<[string, (host: Host) => Partial<Host>]>([
  [
    "its scope",
    ({ addresses }) => ({ addresses: addresses.map((address) => ({ ...address, scope: "link" })) }),
  ],
  [
    "its broadcast address",
    ({ addresses }) => ({
      addresses: addresses.map((address) => ({ ...address, broadcast: LIMITED_BROADCAST })),
    }),
  ],
  ["its sysctls", () => ({ sysctls: new Map([["ip_forward", 1]]) })],
])("A host differs from the one before it by %s alone", (_, change) => {
  expect(classesOf(changeHost(fleet(FOUR), "b", change))).toBe("acd b");
});

it("Hosts differ by which of their lists a later stage takes up again", () => {
  const site = fleet(FOUR);
  const hosts = [...site.hosts.values()].map((host, index) => {
    const changed = { ...host, routes: [] };
    return { id: host.id, stages: [host, changed, index === 0 ? host : changed] };
  });
  expect(classesOf(site, hosts)).toBe("a bcd");
});

it.each([
  [0, "abcd"],
  [1, "a bcd"],
])("Long lists of blocked networks that differ in %i give the classes `%s`", (count, expected) => {
  const blocked = (first: number) =>
    Array.from({ length: 256 }, (_, index) => `add s ${index === 0 ? first : 8}.${index}.0.0/16`).join("\n");
  const site = mapHosts(fleet(FOUR), (host) => ({
    ...host,
    ...filtersOf(host, {
      "iptables-nft.txt": saved(["-A INPUT -m set --match-set s src -j DROP"]),
      "ipset.txt": `create s hash:net\n${blocked(host.id === "a" ? 8 + count : 8)}\nadd s ${formatIp(sure(host.addresses[1]).ip)}\n`,
    }),
  }));
  expect(classesOf(site)).toEqual(expected);
  expect(
    [...sure(findRuleFacts([...site.hosts.values()])).values()].map(({ names }) => names.length),
  ).toEqual([1, 1, 1, 1]);
});

it("A mask with gaps is unknown for all hosts alike", () => {
  const site = fleet(FOUR, everywhere("-A INPUT -s 0.0.0.1/0.0.0.1 -j DROP"));
  expect([classesOf(site), trace(site, "b 10.0.0.4").verdict]).toEqual(["abcd", "unknown"]);
});

it("Each overlay table gets one number, and a node that is apart from none mentions none", () => {
  const [one, other] = [overlaid({}), overlaid({ mac: null })];
  const tables = findOverlayTables(stagesOf(one, other, fleet(FOUR)));
  expect([...tables.tables.values()]).toEqual([0, 1]);
  expect(readOverlay(tables, sure(statesOf(one)[0]?.host.overlay), "e0").mentions.size).toBe(0);
  expect(classesOf(one, stagesOf(one, fleet(FOUR)))).toBe("abcd");
});
