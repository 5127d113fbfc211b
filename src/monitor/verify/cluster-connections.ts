import {
  API_PORT,
  CLUSTER_PORTS,
  type Cluster,
  type ClusterMember,
  type HostId,
  RKE2_SUPERVISOR,
} from "#model/index.js";
import type { IPv4 } from "#model/ip/index.js";
import type { VerifyScope } from "./verify-scope.js";

/** A TCP connection that a node of a cluster opens to another one. */
export interface Connection {
  readonly to: IPv4;
  readonly port: number;
  /** Whether it is known to be needed; a distribution that is not known may have other ports in its place. */
  readonly isNeeded: boolean;
}

/** A TCP port of a cluster, with who has to reach it and where. */
interface ClusterPort {
  readonly port: number;
  readonly from: readonly ClusterMember[];
  readonly to: readonly ClusterMember[];
  /** Whether etcd listens there, at the address of the member and not at that of the node. */
  readonly isEtcd: boolean;
}

/** Other distributions than k3s and RKE2 have the same as a rule, and may have been told otherwise. RKE2's supervisor is asked where it listens. */
function portsOf({ servers, agents }: Cluster, { snapshot }: VerifyScope): readonly ClusterPort[] {
  const members = { all: [...servers, ...agents], servers };
  return CLUSTER_PORTS.map(({ number, from, to }) => ({
    port: number,
    from: members[from],
    to: members[to].filter(
      ({ host }) => number !== RKE2_SUPERVISOR || snapshot.hosts.get(host)?.listening?.includes(number),
    ),
    isEtcd: from === "servers",
  }));
}

/** The connections that a host opens to other nodes of its clusters. */
export function connectionsFrom(scope: VerifyScope, from: HostId): readonly Connection[] {
  if (!scope.hasPorts) return [];
  return scope.clusters.flatMap((cluster) => {
    const isNeeded = cluster.distribution === "k3s" || cluster.distribution === "rke2";
    const ports = portsOf(cluster, scope).filter((port) => port.from.some(({ host }) => host === from));
    const virtual = ports.length === 0 ? null : virtualAddressOf(cluster, scope);
    return [
      ...ports.flatMap(({ port, to, isEtcd }) =>
        to
          .filter(({ host }) => host !== from && scope.targets.includes(host))
          .flatMap(({ host }) => placeOf(scope, host, isEtcd) ?? [])
          .map((place) => ({ to: place, port, isNeeded })),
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
function placeOf({ snapshot, nodeAddressOf }: VerifyScope, host: HostId, isEtcd: boolean): IPv4 | null {
  return isEtcd ? (snapshot.hosts.get(host)?.etcdPeer ?? null) : nodeAddressOf(host);
}
