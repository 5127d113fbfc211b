import {
  distinctRoutes,
  type Flow,
  type HostId,
  type Invariant,
  isSysctlOn,
  type StagedHost,
} from "#model/index.js";
import type { Ip } from "#model/ip/index.js";
import { findNodes } from "#model/nodes/index.js";
import type { StartResults } from "#plan/proof/index.js";
import { type FlowRating, isWiringHost, peerInvariants, type RateFlow } from "#plan/search/index.js";
import { findUnstatedFlows } from "#simulate/boot/index.js";
import {
  addClusterFlows,
  addConnections,
  addFullSize,
  buildWorld,
  type ClusterFlows,
  type ConnectionsOf,
  type FlowKind,
  foldFlows,
  hasMixedMtus,
  indexHosts,
  type Verdict,
} from "#simulate/dataplane/index.js";
import { type AlikeHosts, buildAlikeHosts, buildIsReached } from "./alike-hosts.js";
import { buildEnds, findReached } from "./build-ends.js";
import { type ChangeToRate, stageHosts } from "./change-to-rate.js";
import { classifyChange } from "./classify-change.js";
import { findClusterNeeds } from "./cluster-needs.js";
import { evaluateEnds, findDoubt, findRule } from "./evaluate-at-end.js";
import { buildInvariantOf, prefixesOf } from "./invariants.js";
import { keepFilters } from "./keep-filters.js";
import { type AddressMoves, findAddressMoves } from "./moving-hosts.js";
import { findNeededConnections } from "./needed-connections.js";
import { findOutsideAddresses } from "./outside-addresses.js";
import type { OutsideEnds } from "./outside-ends.js";
import { findQuorumFlows } from "./quorum-flows.js";
import { exemptRetired, findRetiredFlows } from "./retired-routers.js";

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
  /** Hosts with the same label can be exchanged throughout the change. Their links may have other names, and their far routes may differ. */
  readonly labels: ReadonlyMap<HostId, string>;
  /** The same classes, with their hosts. */
  readonly alike: AlikeHosts;
  /** What the model says of flows before the change, whatever was measured. */
  readonly start: StartResults;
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
  const classes = clusterFlows.tellApart(classifyChange(change, staged, reaches, { nodes, quorums }));
  const outside = findOutsideAddresses(staged, prefixesOf(invariants));
  const invariantOf = buildInvariantOf(change, staged, quorums);
  const retiredOf = findRetiredFlows(change);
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
  const alike = buildAlikeHosts(staged, before.segments, classes);
  const isRewired = change.target !== undefined && change.target.segments !== change.after.segments;
  // The bystanders are known to be such only in their stages.
  const isReached = isRewired || reaches.size < staged.length ? (): boolean => true : buildIsReached(alike);
  const { verdictsOf, exitsOf } = evaluateEnds(ends, {
    kinds,
    isOutside,
    isReached,
    segments: before.segments,
  });
  const verdicts = (flow: Flow): EndVerdicts | null => {
    const kind = kindOf(flow);
    if (kind === null) return null;
    const { before: now, after, unread } = verdictsOf(kind);
    const exits = isOutside.has(flow.to) && (flow.pod ?? flow.isService) === undefined ? exitsOf(flow) : null;
    return { before: now, after, unread, exits };
  };
  const resultOf: StartResults["resultOf"] = (flow) => {
    const kind = flow.follows === undefined ? kindOf(flow) : null;
    if (kind === null || verdictsOf(kind).isBroadcast) return null;
    return { verdicts: verdictsOf(kind).before, exits: verdicts(flow)?.exits?.before ?? null };
  };
  return {
    kinds,
    verdicts,
    invariantOf,
    outside,
    isSized,
    moves: findAddressMoves(staged),
    alike,
    start: { hosts: staged.map(({ stages }) => stages[0]), resultOf },
    labels: new Map(staged.map((host, index) => [host.id, `${classes.names[index]}${markCommands(host)}`])),
    connectionsOf,
    clusterFlows,
    ruleOf: (flow) => findRule(ends.after, flow),
    doubtOf: (flow) => findDoubt([...ends.after, ends.before], flow),
    rate: (flow) => {
      const own = rateEnds(
        verdicts(flow),
        statedOf(flow, invariantOf(flow)),
        quorums.neededBy(flow) !== null,
      );
      return retiredOf(flow) === null ? own : exemptRetired(own);
    },
  };
}

/** No packet reads these settings, but they decide what a host's commands do in another order. */
function markCommands({ stages }: StagedHost): string {
  const [first, second] = stages;
  if (first === undefined || second === undefined) return "";
  const onlink = [...distinctRoutes(stages)].some(({ isOnlink }) => isOnlink) ? " onlink" : "";
  if (stages.every(({ addresses }) => addresses === first.addresses)) return onlink;
  return `${onlink} ${first.links.map(({ name }) => Number(isSysctlOn(first.sysctls, name, "promote_secondaries"))).join("")}`;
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

/** An invariant that requires delivery is met if a small packet arrives; full-size packets and ports only must not get worse. */
function statedOf(flow: Flow, invariant: Invariant | null): "delivered" | "lost" | "free" | null {
  const expected = invariant?.expect ?? null;
  if ((flow.size ?? flow.port) === undefined || expected === null) return expected;
  return expected === "delivered" ? null : "free";
}

/** Whether a flow is delivered whatever the kernel chooses. */
export function isDelivered(verdicts: readonly Verdict[] | undefined): boolean {
  return verdicts?.length === 1 && verdicts[0] === "delivered";
}

/** Whether a flow is not delivered whatever the kernel chooses. */
export function isLost(verdicts: readonly Verdict[]): boolean {
  return !verdicts.includes("delivered") && !verdicts.includes("unknown");
}
