import type { Finding } from "#checks/index.js";
import { findNodeLink, networkOf } from "#model/index.js";
import { contains } from "#model/ip/index.js";
import { findNodes, nodeAddressOf } from "#model/nodes/index.js";
import { LOWER_PODS_FIRST } from "#plan/planner/index.js";
import type { Network } from "#simulate/boot/index.js";

/**
 * Extra text for a refusal by the checks if a node's interface MTU shrinks below that of its pod tunnel. Such changes are refused
 * before any flow is rated.
 */
export function describeShrunkTunnel(errors: readonly Finding[], before: Network, after: Network): string {
  const nodes = findNodes(before.snapshot.hosts, before.fleet?.clusters ?? []);
  const shrinks = errors.some(({ rule, host }) => {
    if (rule !== "mtu-too-small-for-overlay" || host === null) return false;
    const ends = [nodes.get(host)?.host, after.snapshot.hosts.get(host)];
    const [old = 0, next = old] = ends.map((each) => each && findNodeLink(each)?.mtu);
    return next < old;
  });
  return shrinks ? ` Running pods and their tunnel keep their MTU. ${LOWER_PODS_FIRST}` : "";
}

/** The same if nodes with static routes to each other's pods no longer share a subnet. */
export function describeSplitNodes(errors: readonly Finding[], { snapshot, fleet }: Network): string {
  const nodes = findNodes(snapshot.hosts, fleet?.clusters ?? []);
  const isSplit = errors.some(({ rule, host: id }) => {
    const node = rule === "next-hop-not-onlink" && id !== null ? nodes.get(id) : undefined;
    if (node?.host.owners?.statedPodRoutes === undefined) return false;
    return [...nodes.values()]
      .flatMap(({ host, cluster }) => (cluster === node.cluster ? (nodeAddressOf(host) ?? []) : []))
      .some((peer) => !node.host.addresses.some((own) => contains(networkOf(own), peer)));
  });
  return isSplit
    ? " The static routes to pods need all nodes in one subnet. Move all nodes together, or first route the pod subnets through the router."
    : "";
}
