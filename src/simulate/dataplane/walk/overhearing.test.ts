import { describe, expect, it } from "vitest";
import { linkName } from "#model/index.js";
import { ipv4 } from "#model/ip/index.js";
import { ip } from "../../../../test/builders/fleet-builder.js";
import { fleet, macOf, sure } from "../../../../test/builders/fleet-text.js";
import { everyWalk, linkOn, PAIR, walkIn, worldOf } from "../../../../test/builders/walk-builder.js";
import type { Leg } from "../layer2/leg.js";
import { ECHO_REQUEST, isSameTuple } from "./header.js";
import { noteStop } from "./note-stop.js";
import { type ArpAnnouncement, cachedMac, domainOf, note, overheard, stateOf, type Walk } from "./walk.js";

const E0 = linkName("e0");
const ISOLATED = `e0 on=c0; s: br0 bridge; p0 on=c0 master=br0 bridge_slave.isolated=on; p1 on=lan master=br0 bridge_slave.isolated=on`;

/** A walk in which `b` has sent an ARP request, while `a` has a wrong entry for it. */
function afterRequest(text: string, change: (own: Leg, walk: Walk) => Partial<ArpAnnouncement> = () => ({})) {
  const walk = walkIn(fleet(PAIR, "neigh 10.0.0.2 lladdr 9 dev e0; e1 on=far", text));
  const domain = sure(domainOf(walk, 0, E0));
  const [own, from] = [sure(domain.byHost.get(0)?.[0]), sure(domain.byHost.get(1)?.[0])];
  walk.announcements.push({
    domain,
    from,
    ip: ip("10.0.0.2"),
    isRepeated: false,
    withheldBy: [],
    ...change(own, walk),
  });
  walk.concurrentFrom = 0;
  return [
    cachedMac(walk, 0, linkOn(stateOf(walk, 0)), ip("10.0.0.2")),
    overheard(walk, domain, own, ip("10.0.0.2")),
  ];
}

describe("A neighbour's ARP request corrects its entry and ends a wait", () => {
  const [heard, missed] = [
    [macOf(2), macOf(2)],
    [macOf(9), null],
  ];

  it("whatever other links do with it", () => {
    expect(
      afterRequest("", (own) => ({
        withheldBy: [
          { ...own, host: 1 },
          { ...own, link: linkName("e1") },
        ],
      })),
    ).toEqual(heard);
    expect(afterRequest(`${ISOLATED}; a: e0 on=lan; e1 on=c0`)).toEqual(heard);
  });

  it("unless it has another address or domain", () => {
    expect(afterRequest("", () => ({ ip: ip("10.0.0.3") }))).toEqual(missed);
    expect(afterRequest("", (_, walk) => ({ domain: sure(domainOf(walk, 0, linkName("e1"))) }))).toEqual(
      missed,
    );
  });

  it("unless isolated ports stop it", () => {
    expect(afterRequest(`${ISOLATED}; a: e1 on=lan`)).toEqual(missed);
  });
});

it("A new walk is for a small, whole packet, and has met nothing", () => {
  const flags = Object.entries(walkIn(fleet(PAIR))).filter(([, value]) => value === true);
  expect(flags).toEqual([["mayFragment", true]]);
});

it("A walk chooses only among the stages that it is given, in their order", () => {
  const world = worldOf(fleet("e0 mtu=1000"), fleet("e0 mtu=1001"), fleet("e0 mtu=1002"));
  const hosts = world.hosts.map((host) => ({ ...host, only: [2, 0] }));
  expect(everyWalk({ ...world, hosts }, (walk) => linkOn(stateOf(walk, 0)).link.mtu)).toEqual([1002, 1000]);
  expect(() => stateOf(walkIn(world), 1)).toThrow(RangeError);
});

it.each([
  ["send", "no stated route"],
  ["forward", "no stated route"],
  ["drop", "own"],
] as const)(
  "A hop that does `%s` on a device's unstated route has no link, and the rule `%s`",
  (decision, rule) => {
    const walk = walkIn(fleet("e0 other=not_stated"));
    note(walk, 0, { link: E0, decision, rule: "own", why: "" });
    expect(walk.hops).toEqual([{ host: "a", link: null, decision, rule, why: "" }]);
  },
);

it("A stop keeps its rule or its cause", () => {
  const walk = walkIn(fleet("e0"));
  noteStop(walk, 0, null, { kind: "drop", rule: "own", why: "" });
  noteStop(walk, 0, null, { kind: "unknown", cause: "lease", why: "" });
  expect(walk.hops).toStrictEqual([
    { host: "a", link: null, decision: "drop", rule: "own", why: "" },
    { host: "a", link: null, decision: "unknown", rule: "not modelled", cause: "lease", why: "" },
  ]);
});

it.each([
  { protocol: 6 },
  { source: ipv4(9) },
  { destination: ipv4(9) },
  { sourcePort: 9 },
  { destinationPort: 9 },
])("Tuples differ by %j", (change) => {
  const tuple = { ...ECHO_REQUEST, source: ipv4(1), destination: ipv4(2) };
  expect(isSameTuple(tuple, { ...tuple, ...change })).toBe(false);
});
