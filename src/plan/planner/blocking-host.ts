import { cached, type Flow, type HostId, roleOf } from "#model/index.js";
import { contains } from "#model/ip/index.js";
import { nodeAddressOf } from "#model/nodes/index.js";
import { findDeviceReplies } from "./device-replies.js";
import { type ChangeToRate, type RatedChange, stageWithTarget } from "./rate-flows.js";
import { findFarFlows } from "./reach/far-flows.js";
import { findReach } from "./reach/find-reach.js";

/**
 * For a flow that is unknown now, finds the host whose change makes that doubt stop the plan. Null if the change cannot affect the flow,
 * or if flows that are proved stand for it. Those do not stand for what a cluster, the operator or an invariant needs.
 */
export function findBlockingHost(
  change: ChangeToRate,
  rated: Pick<RatedChange, "outside" | "invariantOf">,
): (flow: Flow) => HostId | null {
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

function buildFind(
  change: ChangeToRate,
  { outside, invariantOf }: Pick<RatedChange, "outside" | "invariantOf">,
): (flow: Flow) => HostId | null {
  const staged = stageWithTarget(change);
  const reachOf = findReach(staged, change.before.segments);
  const isFar = findFarFlows(change, staged, outside);
  const isDeviceReply = findDeviceReplies(change);
  return (flow) => {
    const reach = reachOf(flow);
    if (reach.kind === "none") return null;
    if (invariantOf(flow) !== null) return reach.host;
    if (isDeviceReply(flow)) return null;
    return !isNeeded(change, flow) && (reach.kind === "tunnel" || isFar(flow)) ? null : reach.host;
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
