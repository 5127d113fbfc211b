import * as fc from "fast-check";
import { expect, it } from "vitest";
import { hostId, linkName, type Segment, segmentId } from "#model/index.js";
import { buildHost } from "../../../../test/builders/fleet-builder.js";
import { runs } from "../../../../test/builders/property-runs.js";
import { sendUnicast } from "../hops/frame.js";
import { buildChooser } from "../walk/chooser.js";
import { startWalk } from "../walk/walk.js";
import { buildWorld, type World } from "../walk/world.js";
import { buildLayer2, type Layer2 } from "./layer2.js";
import type { Leg } from "./leg.js";

const bridge = { type: { kind: "bridge", isVlanAware: false } } as const;
const bond = { type: { kind: "bond", mode: "active-backup" } } as const;
const vlan = (lower: string, id: number) => ({ type: { kind: "vlan", id, lower: linkName(lower) } }) as const;
const trunk = { bridgeVlans: { pvid: 1, untagged: [1], tagged: [20, 30] } };
const aware = { ...trunk, type: { kind: "bridge", isVlanAware: true } } as const;
const [bridged, bonded] = [{ master: "br0" }, { master: "bond0" }];

/** Beside `e0` and `e1`, which have cables. */
const LEAVES = [
  {},
  { e1: { isUp: false }, v: vlan("e0", 20) },
  { v: vlan("e1", 30), br0: bridge, e0: bridged, tap: bridged },
  { v: { ...vlan("e0", 20), ...bridged }, br0: bridge, tap: bridged },
  { bond0: bond, e0: bonded, e1: bonded, v: vlan("bond0", 30) },
  { bond0: { ...bond, ...bridged, ...trunk }, e0: bonded, e1: bonded, br0: aware, v: vlan("br0", 20) },
] as const;
const SWITCHES = [
  { br0: bridge, e0: { ...bridged, mac: null }, e1: { ...bridged, mac: null } },
  { br0: bridge, e0: { ...bridged, mac: null }, v: { ...vlan("e0", 20), ...bridged, mac: null } },
  { br0: bridge, e0: bridged, e1: bridged },
] as const;

interface Drawn {
  readonly stacks: readonly object[];
  readonly second: string;
  readonly vlan?: number | undefined;
}

function worldOf(drawn: readonly Drawn[]): readonly [World, readonly Segment[]] {
  const hosts = drawn.map(({ stacks }, host) => ({
    id: hostId(`h${host}`),
    stages: stacks.map((stack) => {
      const links = Object.entries({ e0: {}, e1: {}, ...stack }).map(([name, link], at) => [
        name,
        { mac: `0e:00:00:00:0${host}:0${at}`, ...link },
      ]);
      return buildHost(`h${host}`, { links: Object.fromEntries(links) });
    }),
  }));
  const segments = ["a", "b"].map((name) => ({
    id: segmentId(name),
    ports: drawn.flatMap(({ second, vlan }, at) => [
      ...(name === "a" ? [{ host: hostId(`h${at}`), link: linkName("e0"), ...(vlan && { vlan }) }] : []),
      ...(name === second ? [{ host: hostId(`h${at}`), link: linkName("e1") }] : []),
    ]),
  }));
  return [buildWorld(hosts, segments), segments];
}

/** For each link and each leg of its domain: who takes a frame for that leg, and through which ports it goes. */
function readAll(world: World, layer2: Layer2): unknown {
  const name = ({ host, link, mac }: Leg): string => `${host} ${link} ${mac}`;
  return [...world.hosts.keys()].flatMap((host) =>
    ["e0", "e1", "v", "bond0", "br0"].map((link) => {
      const domain = layer2.domainOf(host, linkName(link));
      const from = domain?.byHost.get(host)?.find((leg) => leg.link === link && leg.port === null);
      if (!domain || !from) return null;
      if (domain.unknown !== null) return "unknown";
      const frames = domain.legs.map((to) => {
        const takers = sendUnicast(startWalk(world, buildChooser(), false), domain, from, to.mac);
        return JSON.stringify([name(to), takers.map(name), domain.portsBetween(from, to)]);
      });
      return [domain.fog, layer2.isInFog(host), frames.sort()];
    }),
  );
}

it("Frames take the same ways whether leaves are attached late or built with the fleet.", async () => {
  const stack = fc.constantFrom<object>(...LEAVES, ...LEAVES, ...LEAVES, ...SWITCHES);
  const host = fc.record({
    stacks: fc.tuple(stack, stack),
    second: fc.constantFrom("a", "a", "b"),
    vlan: fc.constantFrom(undefined, undefined, undefined, 20),
  });
  await fc.assert(
    fc.property(fc.array(host, { minLength: 2, maxLength: 5 }), fc.nat(31), (drawn, state) => {
      const [world, segments] = worldOf(drawn);
      const stageOf = (at: number): number => (state >> at) & 1;
      const states = world.hosts.flatMap(({ stages }, at) => stages[stageOf(at)] ?? []);
      expect(readAll(world, world.layer2(stageOf))).toEqual(readAll(world, buildLayer2(states, segments)));
    }),
    { numRuns: runs(1000) },
  );
});

it("Hosts with VLANs, bonds and guests have their stage queried only if their legs are.", () => {
  const [world] = worldOf(Array.from({ length: 6 }, () => ({ stacks: LEAVES, second: "a" })));
  const asked = new Set<number>();
  const layer2 = world.layer2((host) => asked.add(host) && LEAVES.length - 1);
  const [leg] = layer2.domainOf(1, linkName("v"))?.byHost.get(3) ?? [];
  expect([leg?.link, [...asked]]).toEqual(["v", [1, 3]]);
});
