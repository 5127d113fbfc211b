import {
  API_PORT,
  CLUSTER_PORTS,
  type Cluster,
  type ClusterPort,
  type HostId,
  RKE2_SUPERVISOR,
} from "#model/index.js";
import type { IPv4 } from "#model/ip/index.js";
import type { VerifyScope } from "./verify-scope.js";

/** A TCP connection that a node of a cluster opens to another one. */
export interface ClusterConnection {
  readonly to: IPv4;
  readonly port: number;
  /** Whether it is known to be needed; a distribution that is not known may have other ports in its place. */
  readonly isNeeded: boolean;
}

/** The connections that a host opens to other nodes of its clusters. */
export function connectionsFrom(scope: VerifyScope, from: HostId): readonly ClusterConnection[] {
  if (!scope.hasPorts) return [];
  return scope.clusters.flatMap((cluster) => {
    const isNeeded = cluster.distribution === "k3s" || cluster.distribution === "rke2";
    const members = { all: [...cluster.servers, ...cluster.agents], servers: cluster.servers };
    // Other distributions than k3s and RKE2 have the same ports as a rule, and may have been told otherwise.
    const ports = CLUSTER_PORTS.filter((port) => members[port.from].some(({ host }) => host === from));
    const virtual = ports.length === 0 ? null : virtualAddressOf(cluster, scope);
    return [
      ...ports.flatMap((port) =>
        members[port.to]
          .filter(({ host }) => host !== from && scope.targets.includes(host))
          .flatMap(({ host }) => placeOf(scope, host, port) ?? [])
          .map((place) => ({ to: place, port: port.number, isNeeded })),
      ),
      ...(virtual === null ? [] : [{ to: virtual, port: API_PORT, isNeeded }]),
    ];
  });
}

/** The virtual address of a cluster; null where there is none, or none of those who may hold it is looked at. */
export function virtualAddressOf({ vip, servers }: Cluster, { targets }: VerifyScope): IPv4 | null {
  return servers.some(({ host }) => targets.includes(host)) ? vip : null;
}

/** Where a port of a member is dialled. A server without a known member of etcd keeps its state elsewhere, or nobody knows where it is. */
function placeOf({ snapshot, nodeAddressOf }: VerifyScope, host: HostId, port: ClusterPort): IPv4 | null {
  const { etcdPeer = null, listening = [] } = snapshot.hosts.get(host) ?? {};
  if (port.number === RKE2_SUPERVISOR && !listening.includes(port.number)) return null;
  // Only etcd is for servers alone. It listens at the address of the member, not at that of the node.
  return port.from === "servers" ? etcdPeer : nodeAddressOf(host);
}
