import { describe, expect, it } from "vitest";
import { type Host, hostId, indexSockets, linkName, type Port, type Snapshot } from "#model/index.js";
import { fleet, macOf, sure } from "../../../../test/fleet-text.js";
import { compiled, linkOn, PAIR, statesOf } from "../../../../test/walk-builder.js";
import { compileHost } from "../routing/compiled-host.js";
import { findBridgeLoops, findFloodedUplinks } from "./bridge-loops.js";
import { cableIsolatedGuests, findGuests } from "./guests.js";
import { buildLayer2, indexBy, shareLayer2, variesInLayer2 } from "./layer2.js";
import { groupLeaks, type Leak } from "./leaks.js";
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
