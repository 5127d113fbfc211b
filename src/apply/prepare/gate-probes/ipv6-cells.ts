import type { RunProgram } from "#apply/engine/index.js";
import {
  addressesOfLink,
  cached,
  distinctBy,
  groupBy,
  type HostId,
  isDefaultRoute,
  type Snapshot,
} from "#model/index.js";
import { formatIp } from "#model/ip/index.js";
import { type Cell, nameOfCell, nameTarget } from "#model/probes/index.js";
import { changesIpv6, guardedStepsOf, invariantsOf, provesIpv6 } from "#plan/file/index.js";
import { mayStop, readInvariants } from "#plan/review/index.js";
import type { CellEnds, GateProbe } from "../program/gates.js";
import { choosePeers } from "../program/peers.js";
import type { ReadyPlan } from "../program/ready-plan.js";
import { listPingedAddresses, type PingedAddress } from "./ipv6-addresses.js";

type Worked = (cell: CellEnds) => boolean;
type ByPhase = readonly (readonly PingedAddress[])[];

interface Pair extends CellEnds {
  readonly target: PingedAddress;
}

/**
 * Measures the IPv6 that the model does not decide: default gateways, addresses from routers, and all of a change without an IPv6 proof.
 * Nothing is expected that an invariant frees, or between interfaces whose IPv4 the gate expects to be lost.
 */
export function probeIpv6(ready: ReadyPlan, program: RunProgram, live?: Snapshot): GateProbe | null {
  const states = listPingedAddresses(ready, live);
  const stated = readInvariants(invariantsOf(ready.plan), ready.states[0]);
  const ipv4Of = indexIpv4(ready);
  const isProbed = ({ from, to, target }: Pair): boolean =>
    !program.movingAddresses.includes(to) &&
    ![to, ...ipv4Of(target)].some((address) => mayStop(stated(from, address, target.host)));
  const pairs = choosePairs(states.flat(), ready, program).filter(isProbed);
  const routed = findRerouted(ready, program);
  if (states.flat().length + routed.length === 0) return null;
  const now = new Set(states[0]?.map(({ address }) => address));
  const predicted = new Set(
    program.baseline.filter(({ expected }) => expected === "delivered").map(nameOfCell),
  );
  const asked = [...pairs.filter((pair) => now.has(pair.to) && !predicted.has(nameOfCell(pair))), ...routed];
  const lastPhase = findLastPhase(ready);
  return {
    baseline: asked.map(({ from, to }) => ({ from, to, expected: "any" })),
    gates: ["start", "manual", "phase"],
    expect: ({ kind, phase, cells }, measured) => {
      // A router may advertise a route that the model lacks, so only an invariant or a missing address rules out a reply.
      const held = new Set(
        states
          .slice(kind === "manual" ? phase - 1 : phase, phase + 1)
          .flat()
          .map(({ address }) => address),
      );
      const all = new Map(
        cells.map((cell): [string, Cell] => {
          const mayWork =
            cell.expected === "lost" && held.has(cell.to) && stated(cell.from, cell.to) !== "lost";
          return [nameOfCell(cell), mayWork ? { ...cell, expected: "any" } : cell];
        }),
      );
      if (kind === "manual") return [...all.values()];
      const worked: Worked = (cell) => predicted.has(nameOfCell(cell)) || measured(cell);
      const known = new Map(cells.map((cell) => [nameOfCell(cell), cell.expected]));
      const isCut = ({ from, target }: Pair): boolean =>
        ipv4Of(target).some((to) => predicted.has(nameOfCell({ from, to }))) &&
        ipv4Of(target).every((to) => known.get(nameOfCell({ from, to })) === "lost");
      const expect = buildExpectation(states, worked, phase, phase === lastPhase);
      for (const pair of pairs.filter(
        (each) => (known.get(nameOfCell(each)) ?? "any") === "any" && !isCut(each),
      )) {
        const expected = expect(pair);
        if (expected !== "any") all.set(nameOfCell(pair), { from: pair.from, to: pair.to, expected });
      }
      const gateways = routed.filter(
        (each) => (phase === lastPhase || each.outside.includes(phase)) && (each.isFirst || worked(each)),
      );
      return [
        ...all.values(),
        ...gateways.map(({ from, to }): Cell => ({ from, to, expected: "delivered" })),
      ];
    },
  };
}

/** The IPv4 addresses that the interface of an address has at some time. */
function indexIpv4({ states }: ReadyPlan): (target: PingedAddress) => readonly string[] {
  const found = new Map<PingedAddress, readonly string[]>();
  return (target) =>
    cached(found, target, ({ host, link }) => {
      const stages = states.flatMap(({ hosts }) => hosts.get(host) ?? []);
      return [
        ...new Set(stages.flatMap((stage) => addressesOfLink(stage, link)).map(({ ip }) => formatIp(ip))),
      ];
    });
}

/** An address that the plan does not know is pinged by this many of its neighbours. */
const PEERS = 10;

/** Hosts without IPv6 of their own are not asked: theirs may be switched off. */
function choosePairs(
  all: readonly PingedAddress[],
  ready: ReadyPlan,
  { hosts, policy }: RunProgram,
): readonly Pair[] {
  const targets = distinctBy(all, ({ address }) => address);
  if (targets.length === 0) return [];
  const held = groupBy(targets, ({ host }) => host);
  const places = new Map(hosts.map((host, place) => [host, place]));
  const peers = choosePeers(ready, policy);
  const inOrder = (some: Iterable<HostId> = []): readonly HostId[] =>
    [...new Set(some)]
      .filter((host) => places.has(host) && held.has(host))
      .sort((a, b) => (places.get(a) ?? 0) - (places.get(b) ?? 0));
  const neighbours = new Map(
    [...groupBy(targets, ({ network }) => network)].map(([network, own]) => [
      network,
      inOrder(own.map(({ host }) => host)),
    ]),
  );
  return targets.flatMap((target) => {
    // Peers are chosen by the plan's addresses, so they may have none in an advertised network.
    const askers = target.isPlanned
      ? inOrder(peers.get(target.host))
      : (neighbours.get(target.network) ?? []);
    const start = Math.max(0, askers.indexOf(target.host));
    const inTurn = [...askers.slice(start), ...askers.slice(0, start)];
    const chosen = target.isPlanned ? inTurn : inTurn.slice(1, policy.allPairs ? undefined : PEERS + 1);
    return chosen.map((from) => ({ from, to: target.address, target }));
  });
}

interface Rerouted extends CellEnds {
  readonly isFirst: boolean;
  /** The phases after which the host has a new gateway that no host owns. The proof cannot tell whether that exists. */
  readonly outside: readonly number[];
}

/** Once IPv6 has changed, each static default route leads to a gateway that exists, unless the host's gateway was dead before. */
function findRerouted({ plan, ends, states }: ReadyPlan, { hosts }: RunProgram): readonly Rerouted[] {
  if (!changesIpv6({ plan, ends })) return [];
  const owned = new Set(
    [...(states.at(-1)?.hosts.values() ?? [])].flatMap(
      ({ ipv6 }) => ipv6?.addresses.map(({ ip }) => ip) ?? [],
    ),
  );
  const isFinal = provesIpv6(plan) && !plan.guarded?.batches.length;
  return hosts.flatMap((from) => {
    const routes = states.map((state) =>
      state.hosts
        .get(from)
        ?.ipv6?.routes.find(
          (route) => isDefaultRoute(route) && route.link !== null && route.protocol !== "ra",
        ),
    );
    const outside = routes.flatMap((route, phase) =>
      isFinal && route?.gateway && route.gateway !== routes[0]?.gateway && !owned.has(route.gateway)
        ? phase
        : [],
    );
    return routes.at(-1) ? { from, to: nameTarget("gateway", "IPv6"), isFirst: !routes[0], outside } : [];
  });
}

/** The phase after which all IPv6 addresses are in place; null if guarded steps add more. */
function findLastPhase({ plan }: ReadyPlan): number | null {
  const added = guardedStepsOf(plan).flatMap(({ addresses }) => addresses?.added ?? []);
  return added.some((cidr) => cidr.includes(":")) ? null : plan.phases.length;
}

/**
 * An address that answered before answers after, a new one answers its neighbours, and a removed one is silent. During the change only
 * neighbours have to reach each other: a router may be behind or ahead. At its end, a host is also reached at the address that replaces
 * its old one.
 */
function buildExpectation(
  states: ByPhase,
  worked: Worked,
  phase: number,
  isLast: boolean,
): (pair: CellEnds) => Cell["expected"] {
  const state = states[phase];
  if (state === undefined) return () => "any";
  const [first, now] = [states[0], state].map((own = []) => groupBy(own, ({ host }) => host));
  const [old, owners] = [states[0], state].map(
    (own = []) => new Map(own.map((each) => [each.address, each])),
  );
  const isDue = (from: HostId, owner: PingedAddress, own: readonly PingedAddress[]): boolean => {
    const isNear = ({ network }: PingedAddress): boolean => own.some((each) => each.network === network);
    const isSettled = owner.isPlanned && own.some(({ isPlanned }) => isPlanned) && (phase === 0 || isLast);
    if (old?.has(owner.address)) return (isNear(owner) || isSettled) && worked({ from, to: owner.address });
    const earlier = first?.get(owner.host) ?? [];
    const reached = earlier.filter(({ address }) => worked({ from, to: address }));
    if (isNear(owner)) return earlier.length === 0 || reached.length > 0;
    const hasOtherWay = now
      ?.get(owner.host)
      ?.some((each) => isNear(each) || reached.some(({ address }) => address === each.address));
    return isSettled && !hasOtherWay && reached.some(({ link }) => link === owner.link);
  };
  return ({ from, to }) => {
    const owner = owners?.get(to);
    if (owner === undefined) return "lost";
    return isDue(from, owner, now?.get(from) ?? []) ? "delivered" : "any";
  };
}
