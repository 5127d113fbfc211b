import type { Cluster, Fleet, HostId, Snapshot } from "#model/index.js";

/** The same state without these hosts and their cables. */
export function snapshotWithout(snapshot: Snapshot, gone: ReadonlySet<HostId>): Snapshot {
  return {
    ...snapshot,
    hosts: new Map([...snapshot.hosts].filter(([id]) => !gone.has(id))),
    segments: snapshot.segments.map((segment) => ({
      ...segment,
      ports: segment.ports.filter(({ host }) => !gone.has(host)),
    })),
  };
}

/** The same fleet without these hosts. Segments and clusters that had no others go too. */
export function fleetWithout(fleet: Fleet, gone: ReadonlySet<HostId>): Fleet {
  const { hosts, segments, clusters, operator } = fleet;
  return {
    ...fleet,
    hosts: hosts.filter(({ id }) => !gone.has(id)),
    segments: segments
      .map((segment) => ({ ...segment, ports: segment.ports.filter(({ host }) => !gone.has(host)) }))
      .filter(({ ports }) => ports.length > 0),
    clusters: clusters
      .map((cluster) => clusterWithout(cluster, gone))
      .filter(({ servers, agents }) => servers.length + agents.length > 0),
    operator: operator !== null && gone.has(operator) ? null : operator,
  };
}

/** The same cluster without these members. */
export function clusterWithout(cluster: Cluster, gone: ReadonlySet<HostId>): Cluster {
  const stays = ({ host }: { readonly host: HostId }): boolean => !gone.has(host);
  return {
    ...cluster,
    servers: cluster.servers.filter(stays),
    agents: cluster.agents.filter(stays),
    ...(cluster.etcd && { etcd: cluster.etcd.filter(stays) }),
  };
}
