import { cached, type Flow, type HostId, roleOf, type StagedHost } from "#model/index.js";
import { contains, type Ip } from "#model/ip/index.js";
import { nodeAddressOf, nodeMovesOf } from "#model/nodes/index.js";
import { movesOfQuorum } from "#model/quorum/index.js";
import { type ChangeToRate, stageHosts, stageWithTarget } from "./change-to-rate.js";
import { indexOwners } from "./invariants.js";
import type { RatedChange } from "./rate-flows.js";
import { findReach } from "./reach/find-reach.js";
import { findDeviceReplies } from "./stand-ins/device-replies.js";
import { findFarFlows } from "./stand-ins/far-flows.js";

type RatedFlows = Pick<RatedChange, "outside" | "invariantOf" | "rate">;

/**
 * For a flow that is unknown now, finds the host whose change makes that doubt stop the plan. Null if the change cannot affect the flow,
 * or if flows that are proved stand for it. Those do not stand for what a cluster, a quorum, the operator or an invariant needs.
 */
export function findBlockingHost(change: ChangeToRate, rated: RatedFlows): (flow: Flow) => HostId | null {
  // Most changes have no unknown flow.
  let find: ((flow: Flow) => HostId | null) | undefined;
  const known = new Map<string, HostId | null>();
  return (flow) => {
    find ??= buildFind(change, rated);
    const { from, to, size, port, pod } = flow;
    return cached(
      known,
      `${from} ${to} ${size} ${port?.protocol} ${port?.number} ${pod}`,
      () => find?.(flow) ?? null,
    );
  };
}

function buildFind(change: ChangeToRate, rated: RatedFlows): (flow: Flow) => HostId | null {
  const staged = stageWithTarget(change);
  const findNewlyNeeded = findNewNeeds(change, staged, rated);
  const reachOf = findReach(staged, change.before.segments);
  const isFar = findFarFlows(change, staged, rated.outside);
  const isDeviceReply = findDeviceReplies(change, staged);
  return (flow) => {
    const owner = findNewlyNeeded(flow);
    if (owner !== null) return owner;
    const reach = reachOf(flow);
    if (reach.kind === "none") return null;
    if (rated.invariantOf(flow) !== null) return reach.host;
    if (isDeviceReply(flow)) return null;
    if (isNeeded(change, flow) || rated.rate(flow).isOfQuorum === true) return reach.host;
    return reach.kind === "tunnel" || isFar(flow) ? null : reach.host;
  };
}

/**
 * Finds the host at the far end of a flow that has never had to work, so that an unchanged path says nothing: a node or a quorum moves to
 * its address, or an invariant applies to a new address.
 */
function findNewNeeds(
  { before, after, clusters, quorums = [] }: ChangeToRate,
  staged: readonly StagedHost[],
  { invariantOf, rate }: RatedFlows,
): (flow: Flow) => HostId | null {
  const owners = indexOwners(staged);
  const held = indexOwners(stageHosts(before, []));
  const ofQuorums = new Set(quorums.flatMap(movesOfQuorum).map(({ to }) => to));
  const movesTo = (host: HostId, ip: Ip): boolean =>
    nodeMovesOf(before.hosts.get(host), after.hosts.get(host)).some(({ newIp }) => newIp === ip);
  const areNodes = (...hosts: readonly HostId[]): boolean =>
    clusters.some((cluster) => hosts.every((host) => roleOf(cluster, host) !== null));
  return (flow) => {
    const owner = owners.get(flow.to);
    if (owner === undefined) return null;
    if (areNodes(flow.from, owner) && movesTo(owner, flow.to)) return owner;
    if (ofQuorums.has(flow.to) && rate(flow).isOfQuorum === true) return owner;
    const invariant = held.has(flow.to) ? null : invariantOf(flow);
    // A host that must be reached still is, at its other addresses.
    const isBinding =
      invariant?.expect === "lost" || (invariant?.expect === "delivered" && invariant.to.kind === "prefix");
    return isBinding ? owner : null;
  };
}

/** Nodes need each other's node addresses, pods and Services. The operator may log in by any address. */
function isNeeded({ before, clusters, operator = null }: ChangeToRate, flow: Flow): boolean {
  const { from, to, isService } = flow;
  const isOperators = operator !== null && before.hosts.get(operator)?.addresses.some(({ ip }) => ip === to);
  if (from === operator || isOperators) return true;
  return clusters.some((cluster) => {
    if (roleOf(cluster, from) === null) return false;
    const nodes = [...cluster.servers, ...cluster.agents].flatMap(({ host }) => before.hosts.get(host) ?? []);
    return (
      isService === true || contains(cluster.podCidr, to) || nodes.some((node) => nodeAddressOf(node) === to)
    );
  });
}
