import type { PortsOf, StagedHost } from "#dataplane/index.js";
import type { IPv4 } from "#ip/index.js";
import { type ClusterNode, type HostId, isClusterLink, linkOf, portsBetween } from "#model/index.js";

/** The ports of a cluster between its nodes, at each address that a node may be known by. */
export function findNeededPorts(
  staged: readonly StagedHost[],
  nodes: ReadonlyMap<HostId, ClusterNode>,
): PortsOf {
  const owners = new Map<IPv4, HostId>();
  for (const host of staged.flatMap(({ id, stages }) => (nodes.has(id) ? stages : []))) {
    for (const { ip, link, scope } of host.addresses) {
      const own = linkOf(host, link);
      if (own !== null && scope === "global" && !isClusterLink(own) && !/^(?:docker|tunl)\d/.test(link))
        owners.set(ip, host.id);
    }
  }
  return ({ from, to }) =>
    portsBetween(nodes.get(from), nodes.get(owners.get(to) ?? from)).map(({ number }) => number);
}
