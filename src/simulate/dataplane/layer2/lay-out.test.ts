import { describe, expect, it } from "vitest";
import { linkName, type Snapshot } from "#model/index.js";
import { fleet, macOf, sure } from "../../../../test/builders/fleet-text.js";
import { compiled, PAIR, statesOf, worldOf } from "../../../../test/builders/walk-builder.js";
import { findLeaves } from "./find-leaves.js";
import { buildLayer2, type Layer2 } from "./layer2.js";
import { buildTrunk, hangLeaves } from "./leaf-hosts.js";
import { findPlugSwitches, readPlugs } from "./plug-switch.js";

const E0 = linkName("e0");

/** The hosts whose stage a layout asks for, at once and then for the domain of host 0. */
function askedBy(...layers: readonly Snapshot[]): string {
  const asked = new Set<number>();
  const layer2 = worldOf(...layers).layer2((host) => {
    asked.add(host);
    return 0;
  });
  const early = [...asked];
  layer2.domainOf(0, E0);
  return `${early}|${[...asked].slice(early.length)}`;
}

const many = (length: number, each: string) =>
  Array.from({ length }, (_, index) => each.replace("#", `${index}`)).join(";");

it.each([
  ["", "b: e0 mac=9", "1|"],
  ["", "a: e0 mac=8; b: e0 mac=9", "|0"],
  [many(14, "h#: e0"), "b: e0 mac=9", "1|"],
  [many(15, "h#: e0"), "b: e0 mac=9", "|"],
  [many(14, "c: e# on=lan"), "b: e0 mac=9", "1|"],
  [many(15, "c: e# on=lan; x on=far"), "b: e0 mac=9", "|"],
  [
    "s: br0 bridge; p0 on=lan master=br0 mac=none; p1 on=far master=br0 mac=none; fdb 7 dev=p0 master=br0; fdb 2 dev=p0",
    "a: e0 mac=8; s: br0 mac=9",
    "2|0",
  ],
  [
    "s: br0 bridge; p0 on=lan master=br0 mac=none; p1 on=far master=br0 mac=none; fdb 7 dev=p0 master=br0; fdb 2 dev=p0 master=br0",
    "a: e0 mac=8; s: br0 mac=9",
    "2,0|",
  ],
])(
  "A leaf's stage is asked for late only where that saves work and changes no path (%#)",
  (text, change, expected) => {
    expect(askedBy(fleet(PAIR, text), fleet(PAIR, text, change))).toEqual(expected);
  },
);

const BRIDGE = "br0 bridge mac=5; e0 master=br0; tap master=br0 mac=6";

it.each([
  ["", "0,1"],
  [BRIDGE, "0,1"],
  [`${BRIDGE}; e0 mtu=100; e1 on=far`, "1"],
  [`${BRIDGE}; br0 aware`, "1"],
  [`${BRIDGE}; br0 down; t other=ppp master=br0`, "1"],
  [`${BRIDGE}; br0 down; t vxlan=1 master=br0`, "1"],
  ["br0 bridge; t vxlan=1 master=br0", "0,1"],
  [`${BRIDGE}; br0 down; tap on=far`, "1"],
  [`${BRIDGE}; tap on=far no-carrier`, "0,1"],
  [`${BRIDGE}; br0 down; e1 on=far; v vlan=5 lower=e1 master=br0`, "1"],
  [`${BRIDGE}; fdb 9 dev=gone master=br0; fdb 9 dev=e0 master=gone; fdb 9 dev=e0 permanent`, "0,1"],
  [`${BRIDGE}; fdb 5 dev=e0 master=br0 permanent; fdb 6 dev=tap master=br0 permanent`, "0,1"],
  [`${BRIDGE}; fdb 8 dev=e0 master=br0; fdb 9 dev=tap master=br0`, "0,1"],
  [`${BRIDGE}; fdb 8 dev=e0 master=br0; fdb 9 dev=tap master=br0 permanent`, "1"],
  [`${BRIDGE}; e0 master=; fdb 9 dev=tap master=br0 permanent`, "0,1"],
  [`${BRIDGE} dummy; fdb 9 dev=tap master=br0`, "1"],
  [`${BRIDGE} no-carrier; fdb 9 dev=tap master=br0`, "1"],
  [`${BRIDGE}; fdb 2 dev=tap master=br0`, "0,1"],
  [`${BRIDGE}; fdb 2 dev=tap master=br0; e0 master=`, ""],
  [`${BRIDGE}; fdb 2 dev=tap master=br0; b: e1 on=far`, ""],
  [`${BRIDGE}; fdb 2 dev=tap master=br0; b: e0 on=`, ""],
  ["bond0 bond=802.3ad; e0 master=bond0", "1"],
  ["bond0 bond=802.3ad; e0 master=bond0; c: e0 on=lan", "0,1,2"],
  ["bond0 bond=active-backup; e0 master=bond0 active; e1 on=far master=bond0; c: e0 on=lan", "1,2"],
])("With `%s`, the leaves are `%s`", (text, expected) => {
  const site = fleet(PAIR, text);
  expect([...findLeaves(worldOf(site).hosts, site.segments, []).hosts].join()).toEqual(expected);
});

it("A leaf shows a segment its VLANs and outer addresses of all stages", () => {
  const layers = ["", "e1 vlan=5 lower=e0 mac=2"].map((text) =>
    fleet(PAIR, "e0 native=7; e1 mac=8; e2 mac=9 pvid=6", text),
  );
  const leaves = findLeaves(worldOf(...layers).hosts, sure(layers[0]).segments, [0]);
  expect(leaves.tags).toEqual(new Map([["lan", new Set([5, 6, 7])]]));
  expect([1, 2, 9].map((last) => leaves.withMac(macOf(last)))).toEqual([[0], [0, 1], []]);
  expect(["e0", "e1", "e2"].map((name) => leaves.isInner(0, linkName(name)))).toEqual([false, false, true]);
});

/** All that a walk can ask of layer 2. */
function describeLayer2(site: Snapshot, layer2: Layer2): unknown {
  const hosts = [...site.hosts.values()];
  return hosts.map(({ links }, host) => [
    layer2.isInFog(host),
    links
      .filter(({ master }) => master === null)
      .map(({ name }) => {
        const domain = layer2.domainOf(host, name);
        const legs = hosts.flatMap((_, other) => domain?.byHost.get(other) ?? []);
        const paths = legs.flatMap((from) => legs.map((to) => domain?.portsBetween(from, to)));
        return [
          domain?.fog,
          domain?.unknown,
          legs,
          paths,
          [0, 1, 2].map((last) => domain?.byMac.get(macOf(last))),
        ];
      }),
  ]);
}

const SWITCH = "s: br0 bridge; p0 on=lan master=br0 mac=none; p1 on=far master=br0 mac=none; e9";

it.each([
  `${SWITCH}; t other=batadv master=br0 mac=none; c: e0 on=far down; d: e0 on=far; e1 on=other; e: e0 on=other`,
  `${SWITCH}; c: br0 bridge; e0 on=far master=br0 mac=1; d: br0 bridge; t other=batadv master=br0`,
  `${SWITCH}; br0 mac=1; t other=ppp master=br0 mac=none; c: bond0 bond=802.3ad; e0 on=lan master=bond0; e1 on=far`,
])("Leaves on a trunk give the layer 2 of the whole fleet: %s", (text) => {
  const site = fleet(PAIR, text);
  const trunk = sure(
    buildTrunk(statesOf(site), site.segments, findLeaves(worldOf(site).hosts, site.segments, [])),
  );
  expect(
    describeLayer2(
      site,
      hangLeaves(trunk, () => 0),
    ),
  ).toEqual(describeLayer2(site, buildLayer2(statesOf(site), site.segments)));
});

describe("A switch port that moves from one bridge to another", () => {
  const PLUG = `e0 on=cable mac=1; e1 on=x; s: plug on=cable mac=none master=old; old bridge; new bridge;
    p0 on=x master=old mac=none; p1 on=y master=new mac=none; b: e0 on=y; a:`;
  const layersOf = (text: string, change = "") => [
    fleet(PLUG, text),
    fleet(PLUG, text, "b: e0 mac=2; s: plug master=new", change),
  ];

  it.each([
    ["", "", 1],
    ["", "plug master=", 1],
    ["v vlan=5 lower=e1; fdb 1 dev=e1", "", 1],
    ["", "a: v vlan=5 lower=e0", 0],
    ["e0 bridge", "", 0],
    ["e0 master=br0; br0 bridge", "", 0],
    ["e0 native=5", "", 0],
    ["e0 on=", "", 0],
    ["e0 on=; s: p2 on=cable", "", 0],
    ["s: p2 on=cable", "", 0],
    ["c: plug on=cable", "", 0],
    ["s: new aware", "", 0],
    ["s: plug mac=9", "", 0],
    ["s: plug dummy", "", 0],
    ["", "plug master=p0", 0],
    ["", "p0 down", 0],
  ])("with `%s` and the change `%s` is found %i times", (text, change, count) => {
    const layers = layersOf(text, change);
    expect(findPlugSwitches(worldOf(...layers).hosts, sure(layers[0]).segments, [1, 2])).toHaveLength(count);
  });

  it.each([
    ["", "", "2|1"],
    ["", "plug master=", "2|1"],
    ["e0 down", "", "2|"],
    ["s: t other=batadv master=new mac=none", "", "2,1|"],
    ["s: p2 master=new", "", "2,1|"],
  ])("with `%s` and the change `%s` has its stage asked for as in `%s`", (text, change, expected) => {
    expect(askedBy(...layersOf(text, change))).toEqual(expected);
  });

  it.each([
    [0, ["e1", "e0"], ["p0"]],
    [1, ["e1"], []],
  ])("in stage %i leaves the host's other link where it is", (stage, links, ports) => {
    const domain = sure(
      worldOf(...layersOf(""))
        .layer2(() => stage)
        .domainOf(0, linkName("e1")),
    );
    const legs = sure(domain.byHost.get(0));
    expect(
      [legs, domain.portsBetween(sure(legs[0]), sure(legs.at(-1)))].map((all) => all.map(({ link }) => link)),
    ).toEqual([links, ports]);
    expect(domain.legs).toHaveLength(links.length + 1);
  });

  it.each([
    ["e0 on=x", true],
    ["e0 on=x; b: e0 on=x", false],
    ["e0 on=x mac=none; b: e0 on=x", false],
    ["e0 on=x mac=none; e1 on=x", false],
    ["e0 bridge mac=none; p master=e0", false],
    ["e0 bridge aware", false],
    ["e0 bridge; t other=batadv master=e0 mac=none", false],
  ])("can be plugged into `%s` late: %s", (text, expected) => {
    const site = fleet(text);
    const plug = { host: 9, end: { host: 0, link: E0 }, bridges: [], unplugged: compiled("e0") };
    expect(readPlugs(buildLayer2(statesOf(site), site.segments), [plug]) !== null).toEqual(expected);
  });
});

it("Leaves list their legs in the order of hosts, and have no path for a link that is no leg", () => {
  const site = fleet(PAIR, SWITCH, "c: e0 on=far");
  const trunk = sure(
    buildTrunk(statesOf(site), site.segments, findLeaves(worldOf(site).hosts, site.segments, [])),
  );
  const domain = sure(hangLeaves(trunk, () => 0).domainOf(0, E0));
  expect(domain.legs.map(({ host }) => host)).toEqual([0, 1, 2, 3]);
  const [stranger, far] = [{ ...sure(domain.legs[0]) }, sure(domain.legs[3])];
  expect([domain.portsBetween(stranger, far), domain.portsBetween(far, stranger)]).toEqual([[], []]);
});

it.each([
  ["", [], "0,1"],
  ["", [0], ""],
  ["tap bridge_slave.isolated=on", [], ""],
])(
  "With `%s` and the varying hosts %j, a hypervisor and its guest leave the leaves `%s`",
  (text, varying, expected) => {
    const site = fleet(PAIR, BRIDGE, "fdb 2 dev=tap master=br0; e9", text);
    const leaves = findLeaves(worldOf(site).hosts, site.segments, varying);
    expect([[...leaves.hosts].join(), leaves.isInner(0, linkName("e9"))]).toEqual([
      expected,
      expected !== "",
    ]);
  },
);

it("A host is a leaf only if it is one in every stage", () => {
  const layers = ["", "e1 master=br0"].map((text) => fleet(PAIR, BRIDGE, "e1 on=far", text));
  expect([...findLeaves(worldOf(...layers).hosts, sure(layers[0]).segments, [0]).hosts]).toEqual([1]);
});

it("A leaf that does not vary is not asked for its stage", () => {
  expect(askedBy(fleet(PAIR, "c: e0"), fleet(PAIR, "b: e0 mac=8; c: e0 mac=9"))).toBe("|");
});
