import {
  type Cluster,
  type Flow,
  type Host,
  type HostId,
  type Invariant,
  networksOf,
  roleOf,
  type Snapshot,
  type StagedHost,
} from "#model/index.js";
import type { Ip, Prefix } from "#model/ip/index.js";
import { type ClusterNode, findNodes, podNetworkPortsOn, type SshPorts } from "#model/nodes/index.js";
import type { Quorum } from "#model/quorum/index.js";
import { buildRelation } from "#plan/proof/index.js";
import {
  type FlowRating,
  type HostChange,
  isWiringHost,
  peerInvariants,
  type RateFlow,
} from "#plan/search/index.js";
import { findUnstatedFlows } from "#simulate/boot/index.js";
import {
  addClusterFlows,
  addConnections,
  addFullSize,
  buildSnapshotWorld,
  buildWorld,
  type ClusterFlows,
  type ConnectionsOf,
  classifyHosts,
  type FleetClasses,
  type FlowKind,
  foldFlows,
  hasMixedMtus,
  indexHosts,
  labelClasses,
  type Verdict,
  type World,
} from "#simulate/dataplane/index.js";
import { type AlikeHosts, buildAlikeHosts } from "./alike-hosts.js";
import { findClusterNeeds } from "./cluster-needs.js";
import { type BothEnds, evaluateEnds, findDoubt, findRule } from "./evaluate-at-end.js";
import { buildInvariantOf, namedBy } from "./invariants.js";
import { keepFilters } from "./keep-filters.js";
import { type AddressMoves, findAddressMoves } from "./moving-hosts.js";
import { findNeededConnections } from "./needed-connections.js";
import { findOutsideAddresses } from "./outside-addresses.js";
import type { OutsideEnds } from "./outside-ends.js";
import { findQuorumFlows, type QuorumFlows } from "./quorum-flows.js";
import { holdsTheSame } from "./reach/same-host.js";
import type { PodLife } from "./running-pods.js";

/** The start and target of a change, with a rating for every flow. */
export interface RatedChange {
  /** The same for IPv6, if it is proved. `rate`, `verdicts`, `invariantOf` and `ruleOf` answer for both families. The rest is IPv4's. */
  readonly ipv6?: RatedChange;
  readonly rate: RateFlow;
  /** A flow's verdicts in the current and the desired network. */
  readonly verdicts: (flow: Flow) => EndVerdicts | null;
  /** The fleet invariant that matches a flow, or null. */
  readonly invariantOf: (flow: Flow) => Invariant | null;
  /** One flow of each kind, with how many it stands for. */
  readonly kinds: readonly FlowKind<true>[];
  /** Unowned destinations that represent the outside world. */
  readonly outside: readonly Ip[];
  /** The addresses that hosts give up. `followHost` determines what is required of flows to them. */
  readonly moves: AddressMoves;
  /** Hosts with different labels differ at some point during the change. */
  readonly labels: ReadonlyMap<HostId, string>;
  /** The same classes, with their hosts. */
  readonly alike: AlikeHosts;
  /** MTUs differ at some point during the change, so flows are also checked with full-size packets. */
  readonly isSized: boolean;
  /** The ports to check in addition to ping; null if no rule could distinguish them from a ping. */
  readonly connectionsOf: ConnectionsOf | null;
  /** The flows of running pods and to Services, checked in addition to those of hosts. */
  readonly clusterFlows: ClusterFlows;
  /** The rule that drops, or might drop, a flow after the change. */
  readonly ruleOf: (flow: Flow) => string | null;
  /** The unknown that a flow's walk meets after the change, or else before it. */
  readonly doubtOf: (flow: Flow) => string | null;
}

/** The possible verdicts of a flow before and after the change. Both the state after the steps and the target itself are evaluated. */
export interface EndVerdicts {
  readonly before: readonly Verdict[];
  readonly after: readonly Verdict[];
  /** Hosts whose firewalls must be read to determine the flow's outcome. */
  readonly unread: readonly HostId[];
  /** For a working flow that has no path in the model: the host that would treat it differently. */
  readonly touchedBy?: HostId;
  /** Where a flow to an outside address leaves the fleet; otherwise null. */
  readonly exits: OutsideEnds | null;
}

/** A change to rate: its start and target, the stages of the changing hosts, and the fleet's declarations about flows. */
export interface ChangeToRate {
  readonly before: Snapshot;
  readonly after: Snapshot;
  /** The target network with its own wiring, if that differs from the shared wiring of both ends. */
  readonly target?: Snapshot;
  readonly clusters: readonly Cluster[];
  readonly quorums?: readonly Quorum[] | undefined;
  /** The host that the operator works from, if it is in the fleet. */
  readonly operator?: HostId | null;
  /** The hosts whose SSH port is not 22. */
  readonly sshPorts?: SshPorts;
  readonly changes: readonly HostChange[];
  readonly invariants: readonly Invariant[];
  /** Hosts with flow information beyond the model; they are equivalent to no other host. */
  readonly unlike?: ReadonlySet<HostId>;
  /** Defaults to `running`. */
  readonly pods?: PodLife;
  /** Hosts with routes to different networks are never equivalent, as in the matrices that earlier versions stored. */
  readonly tellsRoutesApart?: boolean;
}

/**
 * Evaluates each kind of flow before and after the change. Hosts are equivalent only if all their stages and their roles in clusters
 * and invariants are, so one flow can represent another in every phase of every plan for this change.
 */
export function rateFlows(given: ChangeToRate): RatedChange {
  const change = completeChange(given);
  const { before, clusters, invariants } = change;
  const staged = stageHosts(before, change.changes);
  const reaches = findReached(staged, change.after);
  const hasRules = staged.some(({ stages }) => stages.some(({ firewall }) => firewall !== undefined));
  const world = indexHosts(staged);
  const nodes = hasRules ? findNodes(before.hosts, clusters) : null;
  const quorums = findQuorumFlows(change.quorums ?? [], before, hasRules);
  const connectionsOf =
    nodes && findNeededConnections(buildWorld(staged, before.segments), nodes, change, quorums);
  const clusterFlows = findClusterNeeds(change, staged);
  const classes = clusterFlows.tellApart(classify(change, staged, reaches, { nodes, quorums }));
  const outside = findOutsideAddresses(staged, prefixesOf(invariants));
  const invariantOf = buildInvariantOf(change, staged, quorums);
  const isUnstated = findUnstatedFlows(staged, before.segments);
  const isLeftOut = (flow: Flow): boolean => isUnstated(flow) && invariantOf(flow) === null;
  const small = foldFlows({
    world,
    classes,
    outside,
    demandOf: (flow) => (isWiringHost(flow.from) || isLeftOut(flow) ? null : true),
  });
  const isSized = hasMixedMtus([...staged, ...stageHosts(change.after, [])], before.segments);
  const isOutside = new Set(outside);
  const pings = isSized ? addFullSize<true>(small, ({ to }) => (isOutside.has(to) ? null : true)) : small;
  const ofHosts = connectionsOf === null ? pings : addConnections<true>(pings, connectionsOf, () => true);
  const { kinds, kindOf } = addClusterFlows<true>(ofHosts, { ...clusterFlows, world, classes }, () => true);
  const ends = buildEnds(staged, change, reaches);
  const { verdictsOf, exitsOf } = evaluateEnds(ends, { kinds, isOutside, segments: before.segments });
  const verdicts = (flow: Flow): EndVerdicts | null => {
    const kind = kindOf(flow);
    if (kind === null) return null;
    const { before: now, after, unread } = verdictsOf(kind);
    const exits = isOutside.has(flow.to) && (flow.pod ?? flow.isService) === undefined ? exitsOf(flow) : null;
    return { before: now, after, unread, exits };
  };
  return {
    kinds,
    verdicts,
    invariantOf,
    outside,
    isSized,
    moves: findAddressMoves(staged),
    alike: buildAlikeHosts(staged, before.segments, classes),
    labels: new Map(staged.map(({ id }, index) => [id, classes.names[index] ?? ""])),
    connectionsOf,
    clusterFlows,
    ruleOf: (flow) => findRule(ends.after, flow),
    doubtOf: (flow) => findDoubt([...ends.after, ends.before], flow),
    rate: (flow) =>
      rateEnds(verdicts(flow), statedOf(flow, invariantOf(flow)), quorums.neededBy(flow) !== null),
  };
}

function completeChange(given: ChangeToRate): ChangeToRate {
  const invariants = [...peerInvariants(given.clusters, given), ...given.invariants];
  const after = keepFilters(given.before, given.after);
  // If both are the same object, keep it that way.
  const kept = given.target === given.after ? after : given.target && keepFilters(given.before, given.target);
  return { ...given, after, ...(kept === undefined ? {} : { target: kept }), invariants };
}

function rateEnds(own: EndVerdicts | null, stated: FlowRating["stated"], isOfQuorum: boolean): FlowRating {
  return {
    worksBefore: isDelivered(own?.before),
    worksAfter: isDelivered(own?.after),
    isLostAtBothEnds: own !== null && isLost(own.before) && isLost(own.after),
    loopsBefore: own?.before.includes("loop") === true,
    exits: own === null || own.exits === null ? null : [...own.exits.before, ...own.exits.after],
    stated,
    isOfQuorum,
  };
}

function prefixesOf(invariants: readonly Invariant[]): readonly Prefix[] {
  return invariants.flatMap(({ to }) => (to.kind === "prefix" ? [to.prefix] : []));
}

/** An invariant that requires delivery is met if a small packet arrives; full-size packets and ports only must not get worse. */
function statedOf(flow: Flow, invariant: Invariant | null): "delivered" | "lost" | "free" | null {
  const expected = invariant?.expect ?? null;
  if ((flow.size ?? flow.port) === undefined || expected === null) return expected;
  return expected === "delivered" ? null : "free";
}

/** The classes of the change. A host's target state counts as an extra stage if it differs from the last one. */
function classify(
  change: ChangeToRate,
  staged: readonly StagedHost[],
  reaches: ReadonlySet<HostId>,
  { nodes, quorums }: { nodes: ReadonlyMap<HostId, ClusterNode> | null; quorums: QuorumFlows },
): FleetClasses {
  const { before, after, clusters, invariants, operator, sshPorts = new Map(), changes, unlike } = change;
  const operationsOf = new Map(changes.map(({ host, operations }) => [host, operations]));
  const withTarget = staged.map(({ id, stages }) => {
    const target = after.hosts.get(id);
    const isEnd = target === undefined || reaches.has(id);
    const way = { operations: operationsOf.get(id) ?? [], left: [], starts: [] };
    return { id, stages: isEnd ? stages : [...stages, target], way };
  });
  const parts = staged.map((host): [HostId, string] => {
    const own = unlike?.has(host.id) === true ? host.id : "";
    const isMember = clusters.some((cluster) => roleOf(cluster, host.id) !== null);
    const part = [own, isMember ? "member" : "", host.id === operator ? "operator" : ""].join(" ");
    const node = nodes?.get(host.id);
    const ports = node === undefined ? [] : podNetworkPortsOn(node.host).map(({ number }) => number);
    return [
      host.id,
      `${namedBy(invariants, host)} ${part} ${node?.cluster} ${node?.isServer} ${ports.join()} ${sshPorts.get(host.id)}${quorums.labelOf(host.id)}`,
    ];
  });
  const ofClusters = clusters.flatMap((cluster) => [
    ...networksOf(cluster, "podCidr"),
    ...networksOf(cluster, "serviceCidr"),
  ]);
  const special = change.tellsRoutesApart ? null : [...prefixesOf(invariants), ...ofClusters];
  const classes = classifyHosts(
    withTarget,
    before.segments,
    [...sshPorts.values(), ...quorums.ports],
    special,
  );
  return labelClasses(classes, staged, new Map(parts));
}

/** Every host with all its stages. */
export function stageHosts(before: Snapshot, changes: readonly HostChange[]): readonly StagedHost[] {
  const stages = new Map(changes.map((change) => [change.host, change.stages]));
  return [...before.hosts.values()].map((host) => ({ id: host.id, stages: stages.get(host.id) ?? [host] }));
}

/** The same with each host's target as its last stage, because a reboot may leave it in another state than the commands do. */
export function stageWithTarget({
  before,
  after,
  changes,
}: Pick<ChangeToRate, "before" | "after" | "changes">): readonly StagedHost[] {
  return stageHosts(before, changes).map(({ id, stages }) => ({
    id,
    stages: [...stages, after.hosts.get(id) ?? []].flat(),
  }));
}

/** Whether a flow is delivered whatever the kernel chooses. */
export function isDelivered(verdicts: readonly Verdict[] | undefined): boolean {
  return verdicts?.length === 1 && verdicts[0] === "delivered";
}

/** Whether a flow is not delivered whatever the kernel chooses. */
export function isLost(verdicts: readonly Verdict[]): boolean {
  return !verdicts.includes("delivered") && !verdicts.includes("unknown");
}

/** A snapshot's hosts in the order of the change. Wiring parts come after them and are not included. */
function inOrderOf(staged: readonly StagedHost[], { hosts, segments }: Snapshot): Snapshot {
  const ordered = staged.flatMap(({ id }) => hosts.get(id) ?? []);
  return { hosts: new Map(ordered.map((host) => [host.id, host])), segments };
}

/** The hosts whose last stage equals the target. */
function findReached(staged: readonly StagedHost[], after: Snapshot): ReadonlySet<HostId> {
  const reached = staged.filter(({ id, stages }) => holdsTheSame(stages.at(-1), after.hosts.get(id)));
  return new Set(reached.map(({ id }) => id));
}

function buildEnds(
  staged: readonly StagedHost[],
  change: ChangeToRate,
  reaches: ReadonlySet<HostId>,
): BothEnds {
  const {
    before: { segments },
    after,
    target: rewired,
  } = change;
  const only = (pick: (host: StagedHost) => Host | undefined): World =>
    buildWorld(
      staged.map((host) => ({ id: host.id, stages: [pick(host)].filter((one) => one !== undefined) })),
      segments,
    );
  const relation = buildRelation(staged, segments);
  const isReached = reaches.size === staged.length;
  const end = only(({ stages }) => stages.at(-1));
  const target = isReached ? [] : [only(({ id, stages }) => after.hosts.get(id) ?? stages.at(-1))];
  const isRewired = rewired !== undefined && rewired.segments !== after.segments;
  const evaluated = isRewired ? [buildSnapshotWorld(inOrderOf(staged, rewired))] : target;
  return { relation, before: only(({ stages }) => stages[0]), after: [end, ...evaluated] };
}
