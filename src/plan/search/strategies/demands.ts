import {
  type Cluster,
  type Demand,
  distinctBy,
  type Exits,
  type Flow,
  type Host,
  type HostId,
  networkOf,
  ownerOfLink,
  type Snapshot,
} from "#model/index.js";
import { contains, type IPv4, type Prefix, prefixKey } from "#model/ip/index.js";
import type { DemandOf, HostChange, Strategy } from "../phases/plan.js";
import type { StagedChange } from "../phases/staging.js";
import { wiringPartOf } from "../wiring/wiring-hosts.js";

/** The fate of a flow at both ends of the change. */
export interface FlowRating {
  readonly worksBefore: boolean;
  readonly worksAfter: boolean;
  /** At neither end there is a way for it to arrive. */
  readonly isLostAtBothEnds: boolean;
  /** It may go in a circle before the change: no order can forbid what is there already. */
  readonly loopsBefore: boolean;
  /** For an address of no host: where the flow leaves the fleet at either end of the change; else null. */
  readonly exits: Exits["exits"] | null;
  /** What an invariant of the fleet says of the flow, else null. */
  readonly stated: "delivered" | "lost" | "free" | null;
}

/** Rates any flow of the fleet. */
export type RateFlow = (flow: Flow) => FlowRating;

/** The cluster members as the strategies see them. */
export interface StrategyMembers {
  readonly hosts: ReadonlySet<HostId>;
  readonly owners: ReadonlyMap<IPv4, HostId>;
  /** The networks of the members' pods. */
  readonly podNetworks: readonly Prefix[];
  /** Whoever works from here needs a way to each host at all times: stopped services are no excuse. */
  readonly operator: HostId | null;
}

/** A change, and the strategy by which it is carried out. */
interface ChangeByStrategy {
  readonly before: Snapshot;
  readonly changes: readonly HostChange[];
  readonly clusters: readonly Cluster[];
  readonly operator?: HostId | null;
  readonly strategy: Strategy;
}

/** Joins a change with what its strategy demands of the flows. */
export function stageChange(change: ChangeByStrategy, rate: RateFlow): StagedChange {
  const { before, changes, clusters, operator, strategy } = change;
  const hosts = [...before.hosts.values()];
  const members = collectMembers(clusters, [...hosts, ...changes.flatMap(({ stages }) => stages)], operator);
  return { hosts, segments: before.segments, changes, demands: buildDemands(rate, strategy, members) };
}

/**
 * The relational invariant as demands for one phase: what works before and after works in between, unless an invariant of
 * the fleet frees it or the strategy has stopped the services at one of its ends; what an invariant wants lost and is so at
 * both ends is so in between. A flow to an address of no host leaves the fleet where it does so before or after. What an
 * invariant wants changed is a matter of the end alone. The operator's flows are freed by no strategy. A loop is never free,
 * unless it is there before the change. Full-size packets and ports are only asked about where they are to be delivered.
 * A flow that follows a host is only asked about where it works at both ends.
 */
export function buildDemands(
  rate: RateFlow,
  strategy: Strategy,
  members: StrategyMembers,
): (moving: ReadonlySet<HostId>) => DemandOf {
  const demandsOf = (moving: ReadonlySet<HostId>): DemandOf => {
    const isStopped = findStopped(strategy, members, moving);
    const isHit = (flow: Flow): boolean =>
      touches(flow, members, isStopped) ||
      (strategy === "rolling-stop" &&
        isForPods(flow, members) &&
        endsAt(rate({ from: flow.from, to: flow.to }), isStopped));
    return (flow) => {
      if (wiringPartOf(flow.from) !== null || isOfStoppedPods(flow, strategy)) return null;
      const wanted = flow.follows === undefined ? wantedOf(rate(flow)) : "delivered";
      const isDemanded = wanted === "delivered" || typeof wanted === "object";
      const isFreed = isDemanded && strategy !== "live" && !isOperators(flow, members) && isHit(flow);
      const demand = isFreed ? "free" : wanted;
      return isAsked(flow, demand) ? demand : null;
    };
  };
  // The proof folds the flows of one function once for all phases.
  const always = demandsOf(new Set());
  return strategy === "rolling-stop" ? demandsOf : () => always;
}

/** What must hold when all phases are over and every service runs again, whatever caches remember: what the target itself gives. */
export function buildEndDemands(rate: RateFlow): DemandOf {
  return (flow) => {
    if (wiringPartOf(flow.from) !== null) return null;
    if (flow.follows !== undefined) return "delivered";
    const rating = rate(flow);
    const demand = wantedOf({ ...rating, worksBefore: true });
    return isAsked(flow, demand) ? demand : null;
  };
}

/** Under `full-stop` no pod runs. Under `rolling-stop` those of the other nodes do. */
function isOfStoppedPods({ pod, keptMtus }: Flow, strategy: Strategy): boolean {
  return (pod ?? keptMtus) !== undefined && strategy === "full-stop";
}

function isAsked({ size, port }: Flow, demand: Demand): boolean {
  return (size ?? port) === undefined || demand === "delivered";
}

function wantedOf(rating: FlowRating): Demand {
  if (rating.loopsBefore) return "any";
  if (rating.stated === "lost") return rating.isLostAtBothEnds ? "lost" : "free";
  if (rating.stated === "free") return "free";
  if (rating.exits !== null) return { exits: rating.exits };
  return rating.worksBefore && rating.worksAfter ? "delivered" : "free";
}

function findStopped(
  strategy: Strategy,
  members: StrategyMembers,
  moving: ReadonlySet<HostId>,
): (host: HostId) => boolean {
  const movers = new Set([...moving].map(hostOfMover));
  return (host) =>
    strategy !== "live" && members.hosts.has(host) && (strategy === "full-stop" || movers.has(host));
}

/** Pods on the operator's host stop with their node. */
function isOperators({ from, pod }: Flow, { operator }: StrategyMembers): boolean {
  return from === operator && pod === undefined;
}

/** A stopped member has no pods. What it forwards to other networks as a router has to go on. */
function isForPods({ to, pod }: Flow, { podNetworks }: StrategyMembers): boolean {
  return pod !== undefined || podNetworks.some((network) => contains(network, to));
}

/** Whether a flow to an address of no host ends at these hosts only. */
function endsAt({ exits }: FlowRating, isHit: (host: HostId) => boolean): boolean {
  return exits !== null && exits.length > 0 && exits.every((exit) => exit !== "self" && isHit(exit));
}

function touches(flow: Flow, members: StrategyMembers, isHit: (host: HostId) => boolean): boolean {
  const owner = flow.follows?.host ?? members.owners.get(flow.to);
  return isHit(flow.from) || (owner !== undefined && isHit(owner));
}

/** Who is a member of a cluster, and whose each address is in any stage. */
function collectMembers(
  clusters: readonly Cluster[],
  hosts: readonly Host[],
  operator: HostId | null = null,
): StrategyMembers {
  return {
    operator,
    podNetworks: findPodNetworks(hosts),
    hosts: new Set(
      clusters.flatMap(({ servers, agents }) => [...servers, ...agents].map((member) => member.host)),
    ),
    owners: new Map(hosts.flatMap((host) => host.addresses.map((address) => [address.ip, host.id] as const))),
  };
}

/** Those that the clusters state, and those that the hosts have for their pods beside them. */
function findPodNetworks(hosts: readonly Host[]): readonly Prefix[] {
  const stated = distinctBy(new Set(hosts.flatMap(({ owners }) => owners?.podNetworks ?? [])), prefixKey);
  const others = hosts.flatMap(({ addresses, links }) =>
    addresses
      .filter(({ link }) => links.some((each) => each.name === link && ownerOfLink(each) === "pod network"))
      .filter(({ ip }) => !stated.some((network) => contains(network, ip)))
      .map(networkOf),
  );
  return [...stated, ...distinctBy(others, prefixKey)];
}

/** The host that moves: where its switch port is put elsewhere it moves as well. */
export function hostOfMover(id: HostId): HostId {
  const part = wiringPartOf(id);
  return part?.kind === "port" ? part.host : id;
}
