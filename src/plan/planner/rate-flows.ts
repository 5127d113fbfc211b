import {
  type Cluster,
  type ClusterNode,
  type Flow,
  findNodes,
  type Host,
  type HostId,
  type Invariant,
  roleOf,
  type Snapshot,
  type SshPorts,
  type StagedHost,
} from "#model/index.js";
import type { IPv4, Prefix } from "#model/ip/index.js";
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
  labelClasses,
  type Verdict,
  type World,
} from "#simulate/dataplane/index.js";
import { findClusterNeeds } from "./cluster-needs.js";
import { findInvariant, indexOwners, namedBy } from "./invariants.js";
import { type BothEnds, findDoubt, findRule, judgeEnds } from "./judge-at-end.js";
import { keepFilters } from "./keep-filters.js";
import { type AddressMoves, findAddressMoves } from "./moving-hosts.js";
import { findNeededConnections } from "./needed-connections.js";
import { findOutsideAddresses } from "./outside-addresses.js";
import type { OutsideEnds } from "./outside-ends.js";
import type { PodLife } from "./running-pods.js";
import { holdsTheSame } from "./same-host.js";
import { serviceInvariants } from "./service-routes.js";

/** Both ends of a change, and what every flow of it is worth. */
export interface RatedChange {
  readonly rate: RateFlow;
  /** Verdicts of one flow in the network as it is and as it will be. */
  readonly verdicts: (flow: Flow) => EndVerdicts | null;
  /** The invariant of the fleet that speaks of a flow, or null. */
  readonly invariantOf: (flow: Flow) => Invariant | null;
  /** One flow of each kind, with how many it stands for. */
  readonly kinds: readonly FlowKind<true>[];
  /** Destinations of no host that stand for the world outside. */
  readonly outside: readonly IPv4[];
  /** The addresses that hosts give up: `followHost` says what is owed to flows to them. */
  readonly moves: AddressMoves;
  /** Hosts of different labels differ somewhere on the whole way of the change. */
  readonly labels: ReadonlyMap<HostId, string>;
  /** The same with the hosts that they are about. */
  readonly alike: AlikeHosts;
  /** MTUs differ somewhere on the way: flows are also judged with full-size packets. */
  readonly isSized: boolean;
  /** The ports that are judged beside the echo; null where no rule could tell them from it. */
  readonly connectionsOf: ConnectionsOf | null;
  /** The flows of running pods and to Services that are judged beside those of hosts. */
  readonly clusterFlows: ClusterFlows;
  /** The rule that stops a flow after the change, or of which it is not known whether it does. */
  readonly ruleOf: (flow: Flow) => string | null;
  /** What the walk of a flow meets that is not known, after the change or else before it. */
  readonly doubtOf: (flow: Flow) => string | null;
}

/** Every host with all stages of the change, and which of them are alike. */
export interface AlikeHosts {
  readonly staged: readonly StagedHost[];
  readonly classes: FleetClasses;
}

/** What the kernel may decide for a flow at the two ends. The end is judged as the steps leave it and as the target itself has it. */
export interface EndVerdicts {
  readonly before: readonly Verdict[];
  readonly after: readonly Verdict[];
  /** Hosts whose packet filters have to be read before it is known what becomes of the flow. */
  readonly unread: readonly HostId[];
  /** Of a flow that works, and for which the model has no way: the host that would treat it otherwise. */
  readonly touchedBy?: HostId;
  /** Where a flow to an address of no host leaves the fleet, else null. */
  readonly exits: OutsideEnds | null;
}

/** A change to rate: its ends, the stages of those that move, and what the fleet states about flows. */
export interface ChangeToRate {
  readonly before: Snapshot;
  readonly after: Snapshot;
  /** The network to come in its own wiring, where that is not the one that both ends were told in. */
  readonly target?: Snapshot;
  readonly clusters: readonly Cluster[];
  /** The host that the operator works from, where it is one of the fleet. */
  readonly operator?: HostId | null;
  /** The hosts whose SSH port is not 22. */
  readonly sshPorts?: SshPorts;
  readonly changes: readonly HostChange[];
  readonly invariants: readonly Invariant[];
  /** Hosts of whose flows more is known than the model has: no other host is like them. */
  readonly unlike?: ReadonlySet<HostId>;
  /** Missing: `running`. */
  readonly pods?: PodLife;
}

/**
 * Judges each kind of flow at both ends. Hosts are alike only where all their stages are, and their part in clusters and invariants,
 * so that a flow may stand for another in every phase of every plan of this change.
 */
export function rateFlows(given: ChangeToRate): RatedChange {
  const change = completeChange(given);
  const { before, clusters, invariants } = change;
  const staged = stageHosts(before, change.changes);
  const reaches = findReached(staged, change.after);
  const world = buildWorld(staged, before.segments);
  const nodes = world.hasRules ? findNodes(before.hosts, clusters) : null;
  const connectionsOf = nodes && findNeededConnections(world, nodes, change);
  const clusterFlows = findClusterNeeds(change, staged);
  const classes = clusterFlows.tellApart(classify(change, staged, reaches, nodes));
  const outside = findOutsideAddresses(staged, prefixesOf(invariants));
  const ownerOf = indexOwners(staged);
  const invariantOf = (flow: Flow): Invariant | null =>
    findInvariant(flow.isService ? serviceInvariants(clusters, invariants) : invariants, flow, ownerOf);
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
  const echoes = isSized ? addFullSize<true>(small, ({ to }) => (isOutside.has(to) ? null : true)) : small;
  const ofHosts = connectionsOf === null ? echoes : addConnections<true>(echoes, connectionsOf, () => true);
  const { kinds, kindOf } = addClusterFlows<true>(ofHosts, { ...clusterFlows, world, classes }, () => true);
  const ends = buildEnds(staged, change, reaches);
  const { verdictsOf, exitsOf } = judgeEnds(ends, { kinds, isOutside, segments: before.segments });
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
    alike: { staged, classes },
    labels: new Map(staged.map(({ id }, index) => [id, classes.names[index] ?? ""])),
    connectionsOf,
    clusterFlows,
    ruleOf: (flow) => findRule(ends.after, flow),
    doubtOf: (flow) => findDoubt([...ends.after, ends.before], flow),
    rate: (flow) => rateEnds(verdicts(flow), statedOf(flow, invariantOf(flow))),
  };
}

function completeChange(given: ChangeToRate): ChangeToRate {
  const invariants = [...peerInvariants(given.clusters, given), ...given.invariants];
  const after = keepFilters(given.before, given.after);
  // Where both are one network they stay so.
  const kept = given.target === given.after ? after : given.target && keepFilters(given.before, given.target);
  return { ...given, after, ...(kept === undefined ? {} : { target: kept }), invariants };
}

function rateEnds(own: EndVerdicts | null, stated: FlowRating["stated"]): FlowRating {
  return {
    worksBefore: isDelivered(own?.before),
    worksAfter: isDelivered(own?.after),
    isLostAtBothEnds: own !== null && isLost(own.before) && isLost(own.after),
    loopsBefore: own?.before.includes("loop") === true,
    exits: own === null || own.exits === null ? null : [...own.exits.before, ...own.exits.after],
    stated,
  };
}

function prefixesOf(invariants: readonly Invariant[]): readonly Prefix[] {
  return invariants.flatMap(({ to }) => (to.kind === "prefix" ? [to.prefix] : []));
}

/** What an invariant wants delivered is so where a small packet is; full-size ones and ports are only kept from getting worse. */
function statedOf(flow: Flow, invariant: Invariant | null): "delivered" | "lost" | "free" | null {
  const expected = invariant?.expect ?? null;
  if ((flow.size ?? flow.port) === undefined || expected === null) return expected;
  return expected === "delivered" ? null : "free";
}

/** The classes of the change; the target's own state of a host counts as one more stage where it is not the last one. */
function classify(
  { before, after, clusters, invariants, operator, sshPorts = new Map(), changes, unlike }: ChangeToRate,
  staged: readonly StagedHost[],
  reaches: ReadonlySet<HostId>,
  nodes: ReadonlyMap<HostId, ClusterNode> | null,
): FleetClasses {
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
    return [
      host.id,
      `${namedBy(invariants, host)} ${part} ${node?.cluster} ${node?.isServer} ${sshPorts.get(host.id)}`,
    ];
  });
  const classes = classifyHosts(withTarget, before.segments, [...new Set(sshPorts.values())]);
  return labelClasses(classes, staged, new Map(parts));
}

/** Every host with all its stages. */
export function stageHosts(before: Snapshot, changes: readonly HostChange[]): readonly StagedHost[] {
  const stages = new Map(changes.map((change) => [change.host, change.stages]));
  return [...before.hosts.values()].map((host) => ({ id: host.id, stages: stages.get(host.id) ?? [host] }));
}

/** Whether a flow is delivered whatever the kernel chooses. */
export function isDelivered(verdicts: readonly Verdict[] | undefined): boolean {
  return verdicts?.length === 1 && verdicts[0] === "delivered";
}

/** Whether a flow is not delivered whatever the kernel chooses. */
export function isLost(verdicts: readonly Verdict[]): boolean {
  return !verdicts.includes("delivered") && !verdicts.includes("unknown");
}

/** The hosts of a snapshot by the numbers that they have in the change; parts of the wiring come after them and are not in it. */
function inOrderOf(staged: readonly StagedHost[], { hosts, segments }: Snapshot): Snapshot {
  const ordered = staged.flatMap(({ id }) => hosts.get(id) ?? []);
  return { hosts: new Map(ordered.map((host) => [host.id, host])), segments };
}

/** The hosts whose last stage is what the target has. */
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
  const judged = isRewired ? [buildSnapshotWorld(inOrderOf(staged, rewired))] : target;
  return { relation, before: only(({ stages }) => stages[0]), after: [end, ...judged] };
}
