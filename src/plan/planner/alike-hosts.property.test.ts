import * as fc from "fast-check";
import { expect, it } from "vitest";
import type { Operation, StagedHost } from "#model/index.js";
import { type PhaseProblem, provePhase } from "#plan/proof/index.js";
import { classifyHosts, findBystanders, narrow } from "#simulate/dataplane/index.js";
import { type HostSketch, ip } from "../../../test/builders/fleet-builder.js";
import { runs } from "../../../test/builders/property-runs.js";
import { buildStaged, type StagedNetwork } from "../../../test/builders/random-network.js";
import { type AlikeHosts, alikeInPhase, buildAlikeHosts } from "./alike-hosts.js";

const NOTHING: Operation = { kind: "sysctl", key: "conf.all.log_martians", value: 0 };
const FLUSH: Operation = { kind: "neighbour-flush", link: null };
const NODES = 12;

interface Shape {
  readonly length?: number;
  readonly mac?: number;
  readonly gateway?: string;
  readonly sysctls?: Readonly<Record<string, number>>;
  readonly more?: readonly string[];
}

function sketch(host: number, shape: Shape = {}): HostSketch {
  const { length = 24, mac = 0, gateway = "10.0.0.10", sysctls = {}, more = [] } = shape;
  const addresses = [`10.0.0.${host + 10}/${length}`, ...more];
  return {
    links: { e0: { on: "s0", addresses, mac: `02:00:00:aa:0${mac}:${host + 10}` } },
    routes: host === 0 ? [] : [`default via ${gateway} dev e0 onlink`],
    sysctls: { ip_forward: 1, ...sysctls },
  };
}

/** Host 0 is the router. */
function fleetOf(shapesOf: (host: number) => readonly Shape[], nodes = NODES): AlikeHosts {
  const { hosts, segments } = buildStaged(
    Array.from({ length: nodes + 1 }, (_, host) => shapesOf(host).map((shape) => sketch(host, shape))),
  );
  return buildAlikeHosts(hosts, segments, classifyHosts(hosts, segments));
}

/** The host in the last phase, given its stage after each. */
function inPhase(host: StagedHost, reached: readonly number[], operations: readonly Operation[]): StagedHost {
  const starts = [0, ...reached.slice(0, -1)];
  return narrow({ ...host, way: { operations, left: [], starts } }, starts.at(-1) ?? 0, reached.at(-1) ?? 0);
}

/** Returns the number of hosts that the proof has left out. */
function expectSameProof(
  alike: AlikeHosts,
  hosts: readonly StagedHost[],
  demandOf: PhaseProblem["demandOf"] = () => "any",
): number {
  const phase = { hosts, segments: alike.segments, demandOf, labels: new Map(), maxWalks: 1e7 };
  const [full, sampled] = [{ ...alike, crowd: null }, alike].map((each) =>
    provePhase({ ...phase, ...alikeInPhase(each, phase), outside: [ip("9.9.9.9"), ip("10.0.0.255")] }),
  );
  expect(sampled?.kind).toBe(full?.kind);
  if (full?.kind !== "proved" || sampled?.kind !== "proved") return 0;
  expect(sampled.flows).toEqual(full.flows);
  if (sampled.sample === undefined) expect(sampled.effort).toEqual(full.effort);
  return hosts.length - (sampled.sample?.size ?? hosts.length);
}

const three = <T>(each: fc.Arbitrary<T>): fc.Arbitrary<T[]> => fc.array(each, { minLength: 3, maxLength: 3 });

const shapes = three(
  fc.record({
    length: fc.constantFrom(24, 24, 16, 32),
    mac: fc.nat(1),
    gateway: fc.constantFrom("10.0.0.10", "10.0.0.10", "10.0.0.15", "10.0.0.99"),
    sysctls: fc.constantFrom<Record<string, number>>({}, {}, { ip_forward: 0 }, { "conf.all.rp_filter": 1 }),
  }),
);

const change = fc.record({
  router: shapes,
  node: shapes,
  operations: three(fc.constantFrom(NOTHING, FLUSH)),
  /** Of the router, and of two groups of nodes. */
  turns: three(three(fc.nat(2)).map((reached) => reached.toSorted())),
});

it("Phases that share results among bystanders have the verdicts of proofs of the whole fleet.", async () => {
  let leftOut = 0;
  await fc.assert(
    fc.property(change, ({ router, node, operations, turns }) => {
      const alike = fleetOf((host) => (host === 0 ? router : node));
      for (const phase of [1, 2, 3]) {
        const hosts = alike.staged.map((host, at) =>
          inPhase(host, turns[at && 1 + (at % 2)]?.slice(0, phase) ?? [], operations),
        );
        leftOut += expectSameProof(alike, hosts);
      }
    }),
    { numRuns: runs(60) },
  );
  expect(leftOut).toBeGreaterThan(0);
});

it("Phases of a small fleet share results too, and count the same walks as without.", async () => {
  let shared = 0;
  await fc.assert(
    fc.property(change, ({ router, node, operations, turns }) => {
      const alike = fleetOf((host) => (host === 0 ? router : node), 4);
      for (const phase of [1, 2, 3]) {
        const hosts = alike.staged.map((host, at) =>
          inPhase(host, turns[at && 1 + (at % 2)]?.slice(0, phase) ?? [], operations),
        );
        expect(expectSameProof(alike, hosts)).toBe(0);
      }
      shared += alike.crowd?.proved.size ?? 0;
    }),
    { numRuns: runs(30) },
  );
  expect(shared).toBeGreaterThan(0);
});

it("Hosts with joined routes have one role if they made the same steps, in whichever phases.", () => {
  const alike = fleetOf(() => [{}, {}, {}]);
  const turns = [
    [1, 2, 2, 2],
    [0, 1, 2, 2],
    [0, 2, 2, 2],
  ];
  const hosts = alike.staged.map((host, at) => inPhase(host, turns[at % 3] ?? [], [NOTHING, NOTHING]));
  const { crowd } = alikeInPhase(alike, { ...alike, hosts }, new Map(hosts.map(({ id }) => [id, true])));
  const [early, late, atOnce] = crowd?.roles.slice(3) ?? [];
  expect(early).toBe(late);
  expect(early).not.toBe(atOnce);
});

it("A flow that was proved with a flush after a new MAC address is not taken as proved with the flush before it.", () => {
  const alike = fleetOf((host) => (host === 0 ? [{}, { mac: 1 }] : [{}, {}]));
  const [early, late] = [
    [1, 1, 1],
    [0, 1, 1],
  ];
  for (const [router = [], node = []] of [
    [early, late],
    [late, early],
  ])
    expectSameProof(
      alike,
      alike.staged.map((host, at) => inPhase(host, at === 0 ? router : node, [FLUSH])),
    );
});

it("A loss that was allowed in one phase is a hazard in a phase that requires delivery.", () => {
  const alike = fleetOf(() => [{}]);
  expect(expectSameProof(alike, alike.staged)).toBeGreaterThan(0);
  expect(expectSameProof(alike, alike.staged, () => "delivered")).toBe(0);
});

it("A result is not shared if the packet goes to all hosts, since the firewall of any may take it.", () => {
  const [unicast = 0, broadcast] = ["10.0.0.99", "10.0.0.255"].map((gateway) => {
    const alike = fleetOf(() => [{ gateway }]);
    expectSameProof(alike, alike.staged);
    return alike.crowd?.proved.size;
  });
  expect(broadcast).toBeLessThan(unicast);
});

function othersIn({ hosts, segments }: StagedNetwork): readonly number[] {
  const bystanders = findBystanders(hosts, segments, classifyHosts(hosts, segments));
  return [...hosts.keys()].filter((host) => !bystanders.has(host));
}

const BRIDGING: HostSketch = {
  links: {
    br0: { type: { kind: "bridge", isVlanAware: false } },
    e0: { on: "s0", master: "br0", mac: "02:00:00:aa:00:11" },
    e1: { on: "s1", master: "br0" },
  },
};

it.each<readonly [string, HostSketch, readonly number[]]>([
  ["is the gateway of all", sketch(1), [0]],
  ["is the gateway of one", sketch(1, { gateway: "10.0.0.12" }), [0, 2]],
  ["shares an address", sketch(1, { more: ["10.0.0.12/24"] }), [0, 1, 2]],
  ["shares a MAC address", { links: { e0: { on: "s0", mac: "02:00:00:aa:00:12" } } }, [0, 1, 2]],
  ["answers ARP for others", sketch(1, { sysctls: { "conf.e0.proxy_arp": 1 } }), [0, 1]],
  ["bridges two segments", BRIDGING, [0, 1]],
])("A host is no bystander if, in any stage, it %s.", (_, odd, others) => {
  expect(othersIn(buildStaged([[sketch(0)], [odd, sketch(1)], [sketch(2)], [sketch(3)]]))).toEqual(others);
});
