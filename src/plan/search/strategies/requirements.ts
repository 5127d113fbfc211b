import {
  type Cluster,
  distinctBy,
  type Exits,
  type Flow,
  type Host,
  type HostId,
  networkOf,
  ownerOfLink,
  type Requirement,
  type Snapshot,
  viewOf,
} from "#model/index.js";
import { contains, IPV6, type Ip, type Prefix, prefixKey } from "#model/ip/index.js";
import type { HostChange, RequirementOf, Strategy } from "../phases/plan.js";
import type { StagedChange } from "../phases/staging.js";
import { wiringPartOf } from "../wiring/wiring-hosts.js";

/** A flow's outcome before and after the change. */
export interface FlowRating {
  readonly worksBefore: boolean;
  readonly worksAfter: boolean;
  /** It cannot be delivered either before or after the change. */
  readonly isLostAtBothEnds: boolean;
  /** It may already loop before the change, which no order can prevent. */
  readonly loopsBefore: boolean;
  /** For an outside address, where the flow leaves the fleet before or after the change; otherwise null. */
  readonly exits: Exits["exits"] | null;
  /** What an invariant of the fleet says of the flow, else null. */
  readonly stated: "delivered" | "lost" | "free" | null;
  /** Corosync or Ceph needs it, and they run while Kubernetes is stopped. */
  readonly isOfQuorum?: boolean;
}

/** Rates any flow of the fleet. */
export type RateFlow = (flow: Flow) => FlowRating;

/** The cluster members as the strategies see them. */
export interface StrategyMembers {
  readonly hosts: ReadonlySet<HostId>;
  readonly owners: ReadonlyMap<Ip, HostId>;
  /** The networks of the members' pods. */
  readonly podNetworks: readonly Prefix[];
  /** The operator must be able to reach every host from here at all times, even while services are stopped. */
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

/** Combines a change with its strategy's requirements on flows. */
export function stageChange(change: ChangeByStrategy, rate: RateFlow): StagedChange {
  const { before, changes, clusters, operator, strategy } = change;
  const hosts = [...before.hosts.values()];
  // Addresses matter only to tell whose flows a stop exempts.
  const all = strategy === "live" ? [] : [...hosts, ...changes.flatMap(({ stages }) => stages)];
  const views = all.flatMap((host) => (host.ipv6 === undefined ? [] : viewOf(host, IPV6)));
  const members = collectMembers(clusters, [...all, ...views], operator);
  const demands = buildRequirements(rate, strategy, members);
  const live = strategy === "live" ? demands : buildRequirements(rate, "live", members);
  return { hosts, segments: before.segments, changes, demands, trialDemands: live(new Set()) };
}

/**
 * Expresses the relational invariant as requirements for one phase:
 * - A flow that works before and after must work in between, unless a fleet invariant exempts it or the strategy has stopped the
 * services at one endpoint. No strategy exempts the operator's flows.
 * - A flow that an invariant forbids, and that is lost before and after, must be lost in between.
 * - A flow to an outside address must leave the fleet where it does before or after.
 * - A change of outcome that an invariant requires applies only to the final state.
 * - A loop is never allowed, unless it exists before the change.
 * - Full-size packets and ports are checked only if they must be delivered.
 * - A flow that follows a host is checked only if it works before and after.
 */
export function buildRequirements(
  rate: RateFlow,
  strategy: Strategy,
  members: StrategyMembers,
): (moving: ReadonlySet<HostId>) => RequirementOf {
  const requirementsOf = (moving: ReadonlySet<HostId>): RequirementOf => {
    const isStopped = findStopped(strategy, members, moving);
    const isHit = (flow: Flow): boolean =>
      touches(flow, members, isStopped) ||
      (strategy === "rolling-stop" &&
        isForPods(flow, members) &&
        endsAt(rate({ from: flow.from, to: flow.to }), isStopped));
    return (flow) => {
      if (wiringPartOf(flow.from) !== null || isOfStoppedPods(flow, strategy)) return null;
      const desired = flow.follows === undefined ? desiredOf(rate(flow)) : "delivered";
      const isDemanded = desired === "delivered" || typeof desired === "object";
      const isFreed =
        isDemanded &&
        strategy !== "live" &&
        !isOperators(flow, members) &&
        isHit(flow) &&
        !rate(flow).isOfQuorum;
      const requirement = isFreed ? "free" : desired;
      return isAsked(flow, requirement) ? requirement : null;
    };
  };
  // The proof folds the flows of one function once for all phases.
  const always = requirementsOf(new Set());
  return strategy === "rolling-stop" ? requirementsOf : () => always;
}

/** The requirements once all phases are over and all services run again: the target's own outcomes, whatever caches contain. */
export function buildEndRequirements(rate: RateFlow): RequirementOf {
  return (flow) => {
    if (wiringPartOf(flow.from) !== null) return null;
    if (flow.follows !== undefined) return "delivered";
    const rating = rate(flow);
    const requirement = desiredOf({ ...rating, worksBefore: true });
    return isAsked(flow, requirement) ? requirement : null;
  };
}

/** Under `full-stop` no pod runs. Under `rolling-stop` those of the other nodes do. */
function isOfStoppedPods({ pod, keptMtus }: Flow, strategy: Strategy): boolean {
  return (pod ?? keptMtus) !== undefined && strategy === "full-stop";
}

function isAsked({ size, port }: Flow, requirement: Requirement): boolean {
  return (size ?? port) === undefined || requirement === "delivered";
}

function desiredOf(rating: FlowRating): Requirement {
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

/** A stopped member has no pods, but must keep forwarding to other networks if it is a router. */
function isForPods({ to, pod }: Flow, { podNetworks }: StrategyMembers): boolean {
  return pod !== undefined || podNetworks.some((network) => contains(network, to));
}

/** Whether a flow to an outside address ends only at these hosts. */
function endsAt({ exits }: FlowRating, isHit: (host: HostId) => boolean): boolean {
  return exits !== null && exits.length > 0 && exits.every((exit) => exit !== "self" && isHit(exit));
}

function touches(flow: Flow, members: StrategyMembers, isHit: (host: HostId) => boolean): boolean {
  const owner = flow.follows?.host ?? members.owners.get(flow.to);
  return isHit(flow.from) || (owner !== undefined && isHit(owner));
}

/** Collects the cluster members, and the owner of each address in any stage. */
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

/** The pod networks that the clusters declare, plus any others that hosts use for pods. */
function findPodNetworks(hosts: readonly Host[]): readonly Prefix[] {
  const stated = distinctBy(new Set(hosts.flatMap(({ owners }) => owners?.podNetworks ?? [])), prefixKey);
  const others = hosts.flatMap(({ addresses, links }) => {
    const ofPods = new Set(
      links.filter((link) => ownerOfLink(link) === "pod network").map(({ name }) => name),
    );
    return addresses
      .filter(({ link, ip }) => ofPods.has(link) && !stated.some((network) => contains(network, ip)))
      .map(networkOf);
  });
  return [...stated, ...distinctBy(others, prefixKey)];
}

/** The host affected by a move; moving its switch port counts too. */
export function hostOfMover(id: HostId): HostId {
  const part = wiringPartOf(id);
  return part?.kind === "port" ? part.host : id;
}
