import { describe, expect, it } from "vitest";
import { type Host, hostId, indexSockets, linkName, type Port, type Snapshot } from "#model/index.js";
import { fleet, macOf, sure } from "../../../../test/builders/fleet-text.js";
import { compiled, ending, linkOn, PAIR, statesOf, trace } from "../../../../test/builders/walk-builder.js";
import { compileHost } from "../routing/compiled-host.js";
import { areMismatched, readBondEnd } from "./bond-ends.js";
import { findBridgeLoops, findFloodedUplinks } from "./bridge-loops.js";
import { DomainGraph } from "./domain-graph.js";
import { cableIsolatedGuests, findGuests } from "./guests.js";
import { joinBridges } from "./join-bridges.js";
import { buildLayer2, indexBy, shareLayer2, variesInLayer2 } from "./layer2.js";
import { groupLeaks, type Leak } from "./leaks.js";
import type { PortOnWay } from "./port-paths.js";
import { findStrayCables } from "./stray-cables.js";

/** The other hosts that hear `a`'s link, and what is unknown about its domain. */
function heard(site: Snapshot, link: string): string {
  const domain = buildLayer2(statesOf(site), site.segments).domainOf(0, linkName(link));
  if (domain === null) return "no domain";
  const others = [...site.hosts.keys()].filter((_, host) => host > 0 && domain.byHost.has(host));
  return [
    others.join() || "alone",
    ...(domain.unknown ? ["unknown"] : []),
    ...(domain.fog ? ["fog"] : []),
  ].join(" ");
}

/** `b` is untagged on `lan`, `c` is in its VLAN 5, and `d` is on `far`. */
const PEERS = "b: e0 on=lan; c: e0 on=lan mac=none; v vlan=5 lower=e0; d: e0 on=far";
const PLAIN = "br0 bridge; e0 on=lan master=br0";
const AWARE = "br0 bridge aware pvid=1; e0 on=lan master=br0 pvid=1";
const THROUGH =
  "e0 on=up; v vlan=5 lower=e0; s: br0 bridge aware pvid=1; p0 on=up master=br0 pvid=1 tagged=5; p1 on=lan master=br0 pvid=1";

it.each([
  ["br0 bridge on=lan; e0 master=br0; e1 on=far", "br0", "b"],
  ["br0 bridge on=lan; e0 master=br0", "e0", "no domain"],
  ["br0 bridge on=lan; e0 on=lan", "br0", "alone"],
  ["br0 bridge on=lan; e0 on=far master=br0; e1 master=br0", "br0", "d"],
  ["bond0 bond=802.3ad on=lan; e0 master=bond0", "e0", "no domain"],
  ["e0 on=lan master=gone", "e0", "b"],
  ["e0 on=lan native=5", "e0", "c"],
  ["e0 on=lan native=5; v vlan=5 lower=e0", "v", "alone"],
  ["e0 on=lan; v vlan=5 lower=e0; w vlan=6 lower=v", "w", "alone unknown"],
  [`${PLAIN}; v vlan=5 lower=br0; w vlan=6 lower=e0`, "v", "c"],
  [`${PLAIN}; v vlan=5 lower=br0; w vlan=6 lower=e0; x vlan=5 lower=e0`, "v", "alone"],
  [`${PLAIN}; e1 on=far master=br0; br0 down`, "e0", "b"],
  [`${PLAIN} mtu=134`, "br0", "b"],
  [`${PLAIN} mtu=133`, "br0", "b unknown"],
  [`${AWARE} mtu=133`, "br0", "b unknown"],
  [`${PLAIN}; t other=ppp master=br0`, "br0", "b unknown"],
  ...["batadv", "gretap", "grev6tap", "tap", "vxlan", "vxlan6"].map((kind) => [
    `${PLAIN}; t other=${kind} master=br0`,
    "br0",
    "b fog",
  ]),
  ["br0 bridge; e0 on=lan; v vlan=5 lower=e0 master=br0; w vlan=6 lower=br0", "w", "alone unknown"],
  [`${AWARE}; t vxlan=1 master=br0 pvid=1`, "br0", "b fog"],
  [`${AWARE}; t vxlan=1 master=br0 pvid=7`, "br0", "b"],
  [`${AWARE}; br0 pvid=0`, "br0", "no domain"],
  [`${AWARE}; br0 pvid=`, "br0", "alone unknown"],
  [`${AWARE} tagged=5; v vlan=5 lower=br0`, "v", "no domain"],
  [`${AWARE} tagged=5; v vlan=5 lower=br0; br0 tagged=5`, "v", "c"],
  [`${AWARE}; v vlan=1 lower=br0`, "v", "alone unknown fog"],
  [`${AWARE}; v vlan=1 lower=br0`, "br0", "b fog"],
  [THROUGH, "e0", "s,b"],
  [THROUGH, "v", "alone"],
  [`${THROUGH} tagged=5`, "v", "c"],
  [`${THROUGH}; br0 down`, "e0", "alone"],
  [`${THROUGH}; br0 pvid=`, "e0", "alone fog"],
  [`${THROUGH}; p0 pvid=`, "e0", "alone fog"],
  [`${THROUGH} untagged=1,5`, "v", "alone"],
  [`${THROUGH} pvid=5 untagged=9 tagged=5`, "v", "alone fog"],
  [`${THROUGH} pvid=5 untagged=1 tagged=5; p0 pvid=1 untagged=5 tagged=1`, "e0", "alone fog"],
])("With `%s`, frames from `%s` reach: %s", (text, link, expected) => {
  expect(heard(fleet(text, PEERS), link)).toEqual(expected);
});

it("A switch port that follows its host tags the VLAN once the host does", () => {
  const site = fleet("e0 on=lan native=5; v vlan=5 lower=e0 10.0.0.1/24", PEERS);
  const segments = site.segments.map(({ id, ports }) => ({
    id,
    ports: ports.map((port): Port => (port.vlan ? { ...port, followsHost: true } : port)),
  }));
  expect(["v", "e0"].map((link) => heard({ ...site, segments }, link))).toEqual(["c", "alone"]);
});

const GUEST = "e0 mac=1; h: br0 bridge; tap master=br0; e0 on=lan master=br0; fdb 1 dev=tap master=br0";

it.each([
  ["", "h,b", 0],
  ["a: e0 on=lan", "h,b", 0],
  ["permanent", "alone", 0],
  ["master=", "alone", 0],
  ["vlan=5", "alone", 0],
  ["vlan=5; tap pvid=5", "h,b", 0],
  ["h: tap dummy", "alone", 0],
  ["h: tap on=other", "alone", 0],
  ["h: tap no-carrier", "alone", 0],
  ["a: e0 down", "no domain", 0],
  ["a: e1 mac=1", "alone", 0],
  ["a: e1 mac=1 master=bond0; bond0 bond=802.3ad", "h,b", 0],
  ["x: e0 mac=1 master=gone", "alone", 0],
  ["h: e0 bridge_slave.isolated=on", "h,b", 0],
  ["h: tap bridge_slave.isolated=on; a: e0 on=far native=5", "h,b", 1],
  ["h: tap bridge_slave.isolated=on; a: e0 bridge", "h,b", 0],
])(
  "A guest whose address a tap has learnt, with `%s`, reaches %s through %i added cables",
  (text, ...expected) => {
    const site = fleet(`${GUEST} ${text.replace(/^\w:/, "; $&")}`, PEERS);
    expect([heard(site, "e0"), cableIsolatedGuests(statesOf(site), site.segments).length]).toEqual(expected);
  },
);

it("A host is not its own guest", () => {
  expect(findGuests([compiled("e0 mac=1; tap master=br0; fdb 1 dev=tap master=br0")], () => false)).toEqual(
    [],
  );
});

const bonded = (mode: string, ...cables: string[]) =>
  `bond0 bond=${mode}; ${cables.map((cable, index) => `e${index} master=bond0 on=${cable}`).join(";")}`;
const [RR, LACP, BACKUP] = ["balance-rr", "802.3ad", "active-backup"];

it.each([
  [bonded(RR, "x", "y"), bonded(RR, "y", "x"), "b"],
  [bonded(RR, "x", "y"), bonded(RR, "x", "y", "z"), "alone fog"],
  [bonded(RR, "x", "y"), `${bonded(RR, "x", "y")}; bond0 down`, "alone fog"],
  [bonded(RR, "x", "y"), bonded(BACKUP, "x active", "y backup"), "b"],
  [bonded(RR, "x", "y"), `${bonded(BACKUP, "x active", "y backup")}; v vlan=5 lower=e1`, "alone fog"],
  [bonded(RR, "x", "y"), `${bonded(BACKUP, "x active", "y backup")}; c: e0 on=y`, "alone fog"],
  [bonded(RR, "x", "y", "z"), bonded(BACKUP, "x active", "y backup"), "alone fog"],
  [bonded(BACKUP, "x", "y"), bonded(BACKUP, "x active", "y backup"), "alone fog"],
  [bonded(LACP, "w", "x", "y"), bonded(LACP, "y", "x"), "b"],
  [bonded(LACP, "x", "y"), `${bonded(LACP, "x")}; c: ${bonded(LACP, "y")}`, "alone fog"],
  [bonded(LACP, "x", "y"), `${bonded(LACP, "x", "y")}; bond0 bond.ad_lacp_active=off`, "b"],
  [
    `${bonded(LACP, "x", "y")}; bond0 bond.ad_lacp_active=off`,
    `${bonded(LACP, "x", "y")}; bond0 bond.ad_lacp_active=off`,
    "alone fog",
  ],
  [bonded(LACP, "x", "y"), `${bonded(LACP, "x")}; c: e0 on=x`, "alone fog"],
  [bonded(LACP, "x", "x"), bonded(RR, "x", "x"), "alone fog"],
  [bonded(LACP, "x", "x"), bonded(LACP, "x", "x"), "b"],
  [bonded(LACP, "x"), bonded(RR, "x"), "b"],
  [bonded(LACP, "x", "x"), `${bonded(RR, "x")}; e1 on=x`, "b"],
  [bonded(LACP, "x", "x"), `${bonded(RR, "x", "x")}; c: e0 on=x`, "b,c"],
  [`${bonded(LACP, "x", "x")}; bond1 bond=${RR}; e2 on=x master=bond1; e3 on=x master=bond1`, "e0", "alone"],
  [bonded(RR, "x", "x native=5"), "e0 on=x", "alone fog"],
  [bonded(RR, "", ""), "e0", "alone"],
  [bonded(RR), "e0", "alone"],
  [bonded("balance-tlb", "x active", "y backup"), "e0 on=x", "b"],
  [bonded("balance-tlb", "x", "y"), "e0 on=x", "alone fog"],
  [
    bonded(BACKUP, "x", "y"),
    `br0 bridge; p on=x master=br0; ${bonded(RR, "z", "z")}; bond0 master=br0; c: br0 bridge; p on=y master=br0; q on=z master=br0`,
    "b,c",
  ],
])("A bond `%s` that faces `%s` reaches: %s", (own, other, expected) => {
  expect(heard(fleet(own, `b: ${other}`), "bond0")).toEqual(expected);
});

it.each([
  [RR, "", "b", [true, false, false]],
  [RR, "bond0 bridge_slave.hairpin=on", "b", [true, false, true]],
  [RR, "", "a", [false, true, true]],
  ["balance-alb", "", "a", [false, true, true]],
  ["balance-alb", "", "b", [true, false, false]],
  ["balance-alb", "", "c", [false, false, false]],
  ["balance-alb", "", "d", [false, true, false]],
  [RR, "t other=batadv master=br0", "b", [undefined, undefined, undefined]],
])(
  "Around a split %s bond with `%s`, ARP from `%s` may reach these other hosts unseen: %j",
  (mode, text, name, expected) => {
    const site = fleet(
      bonded(mode, "x active", "y backup"),
      "br0 bridge; bond0 master=br0; p on=tap master=br0",
      text,
      "b: p on=x; c: p on=y; d: p on=tap",
    );
    const asker = "abcd".indexOf(name);
    const { mayHide } = sure(buildLayer2(statesOf(site), site.segments).domainOf(asker, linkName("p")));
    expect([0, 1, 2].map((host) => mayHide?.(host, asker))).toEqual(expected);
  },
);

it.each([
  [
    "br0 bridge mac=1; e0 master=br0 mac=1; e1 master=br0 mac=2; e2 master=br0 down; e3 master=br0 no-carrier; e4 master=br0 mac=none",
    "br0",
    "1 2",
  ],
  [
    `${bonded("balance-alb", "x mac=1", "x mac=2", "x no-carrier", "x mac=none")}; bond0 mac=1`,
    "bond0",
    "1 2",
  ],
  [`${bonded("balance-tlb", "x mac=1", "x mac=2")}; bond0 mac=1`, "bond0", "1"],
  [`${bonded("balance-alb", "x mac=1", "x mac=2")}; bond0 mac=1; v vlan=5 lower=bond0 mac=3`, "v", "3"],
  [
    `${bonded("balance-alb", "x mac=1", "x mac=2")}; bond0 mac=1 master=br0; br0 bridge mac=1; p master=br0 mac=3`,
    "br0",
    "1 3 2",
  ],
])("With `%s`, the domain of `%s` has the addresses %s", (text, link, expected) => {
  const site = fleet(text);
  expect(
    buildLayer2(statesOf(site), site.segments)
      .domainOf(0, linkName(link))
      ?.legs.map((leg) => leg.mac.at(-1))
      .join(" "),
  ).toEqual(expected);
});

it.each([
  ["e0 mtu=134", false],
  ["e0 mtu=133", true],
  ["e0 mac=9", true],
  ["d dummy; t vxlan=1; fdb 9 dev=t", false],
  ["d dummy master=bond0", true],
  ["bond0 bond.ad_lacp_active=off", true],
  ["e0 bond.ad_lacp_active=off", false],
])("The change `%s` concerns layer 2: %s", (text, expected) => {
  expect(variesInLayer2([compiled(bonded(LACP, "x")), compiled(bonded(LACP, "x"), text)])).toEqual(expected);
});

it("A bridge entry alone concerns layer 2, but the loopback does not", () => {
  const { host } = compiled("e0; fdb 9 dev=e0 master=br0");
  const varies = (more: Partial<Host>) => variesInLayer2([host, host, { ...host, ...more }].map(compileHost));
  expect([varies({ fdb: [] }), varies({ links: host.links.slice(1) })]).toEqual([true, false]);
});

it("Layer 2 is shared only between fleets with the same hosts, links and entries", () => {
  const site = fleet(PAIR);
  const [a, b] = [sure(statesOf(site)[0]).host, sure(statesOf(site)[1]).host];
  const build = (...hosts: Host[]) => shareLayer2(hosts.map(compileHost), site.segments);
  const others = [
    [{ ...b, routes: [] }],
    [{ ...b, id: hostId("c") }],
    [{ ...b, links: [] }],
    [{ ...b, fdb: compiled("fdb 9 dev=e0").host.fdb }],
    [b, b],
  ];
  expect(others.map((rest) => build(a, b) === build(a, ...rest))).toEqual([true, false, false, false, false]);
});

it("An index has no entry for a key without legs", () => {
  const index = indexBy((host: number) =>
    host === 0 ? [] : [{ host, link: linkName("e0"), mac: macOf(1), port: null }],
  );
  expect([index.has(0), index.has(1)]).toEqual([false, true]);
});

describe("Leaks", () => {
  const leak = (way: string, more: Partial<Leak> = {}): Leak => ({
    from: way.charAt(0),
    to: way.charAt(1),
    why: way,
    ...more,
  });

  it("group only the places that reach each other", () => {
    const groups = groupLeaks(["aa", "ac", "ab", "ba", "da"].map((way) => leak(way)));
    expect(groups.map(({ places, why, reach }) => [places, why, reach("a")])).toEqual([
      [["a", "b"], "ab", ["b"]],
    ]);
  });

  it.each<[Leak[], string[]]>([
    [[], ["b"]],
    [[leak("ab", { enters: "bond" })], ["b"]],
    [[leak("ab", { enters: "other" })], ["b", "c", "d"]],
    [[leak("ab", { askers: [] })], ["b", "c", "d"]],
  ])("leave a bond only if they may have come another way: %j", (more, expected) => {
    const leaks = [
      leak("ab", { enters: "bond" }),
      leak("bc", { leaves: "bond" }),
      leak("cd"),
      leak("da"),
      ...more,
    ];
    expect(groupLeaks(leaks)[0]?.reach("a")).toEqual(expected);
  });
});

const TWO_WAYS = "br0 bridge; p0 on=x master=br0; p1 on=y master=br0";
const BOND_WAY = "br0 bridge; p0 on=x master=br0; bond0 master=br0";

it.each([
  [TWO_WAYS, ""],
  [`${TWO_WAYS} on=x`, "a p1"],
  [`${TWO_WAYS}; b: ${TWO_WAYS}`, "b p1"],
  [`${TWO_WAYS} on=x; br0 bridge.stp_state=1`, ""],
  [`${TWO_WAYS}; p2 on=x master=br0 bridge_slave.isolated=on`, ""],
  [bonded(RR, "x", "x"), ""],
  [`${BOND_WAY}; ${bonded(RR, "x", "x")}`, "a bond0"],
  [`${BOND_WAY}; ${bonded(RR, "x", "x")}; bond0 down`, ""],
  [`${BOND_WAY}; ${bonded(RR, "x no-carrier")}`, ""],
  [`${BOND_WAY}; ${bonded(BACKUP, "x backup", "y active")}`, ""],
])("With `%s`, loops are closed by `%s`", (text, expected) => {
  expect(
    findBridgeLoops(fleet(text))
      .map(({ host, port }) => `${host.id} ${port.name}`)
      .join(),
  ).toEqual(expected);
});

it("Only a bridge floods, and only its wired ports are uplinks", () => {
  const site = fleet(BOND_WAY, bonded(RR, "y"), "tap master=br0");
  const state = sure(statesOf(site)[0]);
  const uplinksOf = (name: string) =>
    findFloodedUplinks(state.host, linkOn(state, name).link, indexSockets(site.segments)).map(
      (link) => link.name,
    );
  expect([uplinksOf("br0"), uplinksOf("bond0")]).toEqual([["p0", "bond0"], []]);
});

it.each([
  ["", "e1 not like e0"],
  ["bond0 10.0.0.9/24; b: e0 on=y; c: e0 on=x", "e0 not like e1"],
  ["c: e0 10.0.0.3/24 10.0.0.4/24", "e0 not like e1"],
  ["e1 on=x native=5", "e1 not like e0"],
  ["e1 on=x", ""],
  ["e1 on=", ""],
  ["e1 no-carrier", ""],
  ["b: e0 down", ""],
  ["bond0 down; b: d dummy 10.0.0.7/24", ""],
  ["bond0 bridge; e1 bridge_slave.isolated=on", ""],
  [`s: ${TWO_WAYS}`, ""],
  [`c: ${bonded(RR, "y")}`, ""],
  ["c: br0 bridge; e0 master=br0", "e1 not like e0"],
  ["c: br0 bridge; e0 master=br0; t other=batadv master=br0", ""],
  ["c: br0 bridge; e0 master=br0; t other=ppp master=br0", ""],
  [`s: ${BOND_WAY}; ${bonded(RR, "y")}`, ""],
  [`bond0 bond=${RR}`, "e1 not like e0"],
])("With `%s`, a bond on two segments has the stray cables `%s`", (text, expected) => {
  const site = fleet(
    bonded(BACKUP, "x active", "y backup"),
    "bond0 10.0.0.1/24; b: e0 on=x 10.0.0.2/24; c: e0 on=y; a:",
    text,
  );
  expect(
    findStrayCables(site)
      .map(({ port, good }) => `${port.name} not like ${good.name}`)
      .join(),
  ).toEqual(expected);
});

const SWITCHED = "s: br0 bridge; p0 on=x master=br0; p1 on=y master=br0; q on=lan master=br0; b: e0 on=lan";
const TAGGED = "s: br0 aware pvid=5; p0 pvid=1 tagged=5; p1 pvid=5; q pvid=5; a: v vlan=5 lower=bond0";

it.each([
  [BACKUP, "", "bond0", "e0, p0, q"],
  [BACKUP, "a: e0 backup", "bond0", "e0 forked, p0, q"],
  [RR, "", "bond0", "e0 forked bridged, p0, q"],
  [
    RR,
    "a: br0 bridge; bond0 master=br0; tap on=tap master=br0; g on=tap",
    "g",
    "tap echoed, bond0, e0 forked bridged, p0, q",
  ],
  [
    "balance-alb",
    "a: br0 bridge; bond0 master=br0; tap on=tap master=br0; g on=tap",
    "g",
    "tap, bond0, e0 forked, p0, q",
  ],
  ["balance-tlb", "", "bond0", "e0 forked main, p0, q"],
  ["balance-tlb", "a: e0 backup", "bond0", "e0 forked, p0, q"],
  ["balance-tlb", "s: p1 down", "bond0", "e0 sent, p0, q"],
  [
    "balance-tlb",
    "a: w vlan=5 lower=e1; v vlan=5 lower=bond0; b: e0 native=5",
    "v",
    "e0 tagged sent, p0 tagged, q tagged",
  ],
  ["balance-tlb", TAGGED, "v", "e0 tagged forked main, p0 tagged, q"],
  ["balance-tlb", `${TAGGED}; c: e0 on=y`, "v", "e0 tagged sent, p0 tagged, q"],
  ["balance-tlb", `${TAGGED}; e0 backup; e1 active`, "v", undefined],
  ["balance-tlb", `${TAGGED}; e0 backup`, "v", undefined],
  ["balance-alb", TAGGED, "v", undefined],
  [
    RR,
    `s: t bond=${BACKUP} master=br0; p0 master=t active; p1 master=t backup`,
    "bond0",
    "e0 spread, p0, t, q",
  ],
  [RR, `s: t bond=${RR} master=br0; p0 master=t on=y; p1 master=t on=x`, "bond0", "e0, p1, t, q"],
])("A %s bond on a switch, with `%s`, sends from `%s` through: %s", (mode, text, link, expected) => {
  const site = fleet(bonded(mode, "x active", "y backup"), SWITCHED, text);
  const domain = sure(buildLayer2(statesOf(site), site.segments).domainOf(0, linkName(link)));
  const [from, to] = [
    sure(domain.byHost.get(0)?.find((leg) => leg.link === link)),
    domain.byHost.get(2)?.[0],
  ];
  const named = (port: PortOnWay) =>
    [port.link, port.isTagged && "tagged", port.forks && "forked", port.isMain && "main", port.doubt?.frames]
      .filter(Boolean)
      .join(" ");
  expect(to && domain.portsBetween(from, to).map(named).join(", ")).toEqual(expected);
  expect(domain.unknown).toBeNull();
});

it.each([
  [LACP, "active", "backup", "lacp e0 all"],
  [LACP, "active", "", "lacp e0,e1"],
  [`${LACP} bond.all_slaves_active=1`, "active", "backup", "lacp e0,e1 all"],
  [`${LACP} bond.min_links=2`, "", "", "lacp e0,e1"],
  [`${LACP} bond.min_links=2`, "", "no-carrier", "lacp"],
  ["balance-tlb", "backup", "active", "none e1,e0 e1"],
  ["balance-tlb", "active", "active", "none e0,e1"],
  ["balance-tlb bond.all_slaves_active=1", "backup", "active", "none e0,e1"],
  [`${BACKUP} bond.miimon=0`, "active no-carrier", "", "none e0"],
  [`${BACKUP} bond.miimon=100`, "active no-carrier", "", "none e1"],
  [`${BACKUP} bond.miimon=0 bond.arp_interval=100`, "active no-carrier", "", "none e1"],
  [`${BACKUP} bond.primary=e1`, "", "", "none e1"],
  [`${BACKUP} bond.primary=e1 bond.primary_reselect=failure`, "", "", "none e0,e1"],
  [`${BACKUP} bond.all_slaves_active=1`, "active", "", "none e0,e1 all"],
  [`${BACKUP} bond.all_slaves_active=1 bond.miimon=0`, "no-carrier", "", "none e0,e1"],
])("A bond `%s` with ports that are `%s` and `%s` uses: %s", (mode, first, second, expected) => {
  const state = compiled(bonded(mode, `x ${first}`, `y ${second}`));
  const { grouping, ports, main, usesAll } = readBondEnd(state.host, linkOn(state, "bond0").link);
  expect(
    [grouping, ports.map(({ name }) => name).join(), main?.name, usesAll && "all"].filter(Boolean).join(" "),
  ).toEqual(expected);
});

it.each([
  ["tap master=br0", 0],
  ["w vlan=6 lower=e9 master=br0", 0],
  ["tap master=br0; e0 on=lan master=br0", 2],
  ["bond0 bond=802.3ad master=br0", 1],
  ["tap master=br0; w vlan=6 lower=tap", 1],
  ["tap master=br0; br0 master=up; up vrf=7", 1],
  ["tap master=br0 pvid=1 tagged=5; br0 aware pvid=1", 1],
])("A bridge with `%s` joins %i ports in VLAN 5", (text, count) => {
  const site = fleet("br0 bridge; e9; v vlan=5 lower=e9", text);
  const graph = new DomainGraph(statesOf(site), site.segments);
  joinBridges(statesOf(site), graph);
  expect(graph.edgesOf("bridge 0 br0 5")).toHaveLength(count);
});

it("The tags of a fleet are those of its VLAN links, PVIDs and switch ports", () => {
  const site = fleet("e0 on=lan native=7; v vlan=5 lower=e0; e1 pvid=6 tagged=8; e2 pvid=0");
  expect(new DomainGraph(statesOf(site), site.segments).tags).toEqual([0, 5, 6, 7]);
});

it.each([
  ["pvid=5 untagged=9 tagged=5", ["0", "5"], ["5"]],
  ["pvid=0 untagged=5", ["5"], ["0"]],
])("A port with `%s` takes VLAN 5 with the tags %j, and sends it with %j", (words, taken, given) => {
  const site = fleet(`br0 bridge aware pvid=5; e0 on=lan master=br0 ${words}`);
  const isTwoWay = (from: string, to: string) => {
    const graph = new DomainGraph(statesOf(site), site.segments);
    joinBridges(statesOf(site), graph);
    graph.leak(to, from, "the way back");
    return graph.marks().leaking.get(from)?.(from).includes(to);
  };
  expect(["0", "5"].filter((tag) => isTwoWay(`segment lan ${tag}`, "bridge 0 br0 5"))).toEqual(taken);
  expect(["0", "5"].filter((tag) => isTwoWay("bridge 0 br0 5", `segment lan ${tag}`))).toEqual(given);
});

it("A path is computed once for the packets of a flow", () => {
  const site = fleet("e0 on=x", SWITCHED);
  const { legs, portsBetween } = sure(buildLayer2(statesOf(site), site.segments).domainOf(0, linkName("e0")));
  const [from, to] = [sure(legs[0]), sure(legs.at(-1))];
  expect(portsBetween({ ...from }, to)).toEqual([]);
  expect(portsBetween(from, to)).toHaveLength(2);
  expect(portsBetween(from, to)).toBe(portsBetween(from, to));
});

it.each([
  [RR, "x", "echoed"],
  [RR, "far", undefined],
  ["balance-alb", "x", undefined],
])(
  "Beside an ungrouped %s bond, a split bond with a cable on `%s` has its taps %s",
  (mode, cable, expected) => {
    const site = fleet(
      bonded(BACKUP, cable, "z"),
      "br0 bridge; bond0 master=br0; tap on=tap master=br0 mac=none; g: e0 on=tap",
      `h: ${bonded(mode, "x", "y")}`,
      SWITCHED,
    );
    const domain = sure(buildLayer2(statesOf(site), site.segments).domainOf(1, linkName("e0")));
    expect(
      domain
        .portsBetween(sure(domain.byHost.get(0)?.[0]), sure(domain.byHost.get(1)?.[0]))
        .map(({ doubt }) => doubt?.frames),
    ).toEqual([expected]);
  },
);

it.each([
  [LACP, "active", "active", RR, false],
  [LACP, "active", "backup", RR, true],
  [LACP, "", "", RR, true],
  [BACKUP, "active", "backup", RR, true],
  ["balance-xor", "", "", RR, false],
])(
  "A %s bond with ports that are `%s` and `%s` disagrees with a running %s bond: %s",
  (mode, first, second, ...[other, expected]) => {
    const endOf = (text: string) => {
      const state = compiled(text);
      return readBondEnd(state.host, linkOn(state, "bond0").link);
    };
    const [own, far] = [
      endOf(bonded(mode, `x ${first}`, `x ${second}`)),
      endOf(bonded(other, "x active", "x active")),
    ];
    expect([areMismatched(own, far), areMismatched(far, own)]).toEqual([expected, expected]);
  },
);

it("A clash of modes keeps even the active port of balance-tlb apart, and names both bonds", () => {
  const site = fleet(bonded("balance-tlb", "x active", "x backup"), `b: ${bonded(RR, "x", "x")}`);
  const layer2 = buildLayer2(statesOf(site), site.segments);
  expect(layer2.domainOf(0, linkName("bond0"))?.fog).toEqual(
    "the modes of `bond0` on `a` (balance-tlb) and `bond0` on `b` (balance-rr) do not match",
  );
  expect([0, 1, 2].map(layer2.isInFog)).toEqual([true, true, false]);
});

it.each([
  ["x active", "x backup", false],
  ["x backup", "x active", true],
])(
  "A bundle between active-backup bonds is in doubt if they use different cables: %s, %s",
  (first, second, isInFog) => {
    const site = fleet(bonded(BACKUP, "x active", "x backup"), `b: ${bonded(BACKUP, first, second)}`);
    expect(buildLayer2(statesOf(site), site.segments).isInFog(0)).toBe(isInFog);
  },
);

it("An ignored cable is named in the doubt", () => {
  const site = fleet(
    bonded(RR, "x", "y"),
    "bond0 10.0.0.1/24",
    `b: ${bonded(BACKUP, "x backup", "y active")}; bond0 10.0.0.2/24`,
  );
  expect(ending(trace(site, "a 10.0.0.2"))).toContain(
    "sends some frames on `e0`, which the other end ignores",
  );
});

it("A guest's subnet counts for the cables of its hypervisor, in its VLAN", () => {
  const site = fleet(
    bonded(BACKUP, "x", "y"),
    "br0 bridge; bond0 master=br0; tap on=tap master=br0; g: e0 on=tap native=5 10.0.0.1/24; b: e0 on=x native=5 10.0.0.2/24; c: e0 on=y",
  );
  expect(findStrayCables(site)).toMatchObject([{ port: { name: "e1" }, subnet: "10.0.0.0/24", tag: 5 }]);
});
