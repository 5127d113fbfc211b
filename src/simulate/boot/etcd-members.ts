import {
  type Cluster,
  DISTRIBUTIONS,
  type EtcdMember,
  familiesOfCluster,
  type Host,
  type HostId,
  nodeIpsOf,
  type Snapshot,
  viewOf,
} from "#model/index.js";
import { IPV4, IPV6, parseIp } from "#model/ip/index.js";
import { k3sSettingOf, runsEtcd } from "#model/nodes/index.js";
import { nodeAddress, type OverlayMembers } from "./overlay-nodes.js";

/** The servers that have an etcd member, with the address that peers connect to: the first `node-ip`, else the node address; k3s, pkg/etcd. */
export function deriveEtcdMembers({
  cluster,
  hosts,
  configurations,
}: OverlayMembers): ReadonlyMap<HostId, Host> {
  if (cluster.distribution === "other") return new Map();
  // Without `node-ip`, k3s prefers IPv4; pkg/util/net.go (GetHostnameAndIPs). kubeadm takes the API server's address.
  const families = familiesOfCluster(cluster).slice(
    0,
    DISTRIBUTIONS[cluster.distribution].storesAddresses ? 1 : 2,
  );
  const family = families.includes(IPV4) ? IPV4 : IPV6;
  return new Map(
    findServersWithEtcd(cluster, configurations).flatMap((id) => {
      const [host, k3s] = [hosts.get(id), configurations.get(id)?.k3s ?? null];
      const peer = host === undefined ? null : (nodeIpsOf(k3s)[0] ?? nodeAddress(viewOf(host, family), k3s));
      return host === undefined || peer === null ? [] : [[id, { ...host, etcdPeer: peer }] as const];
    }),
  );
}

/** Adds the etcd members to a cluster, if its servers' settings were read. A running member counts regardless of the settings. */
export function tellEtcdMembers(
  cluster: Cluster,
  { configurations, snapshot }: Pick<OverlayMembers, "configurations"> & { readonly snapshot: Snapshot },
): Cluster {
  const servers = cluster.servers.map(({ host }) => ({ host, k3s: configurations.get(host)?.k3s ?? null }));
  if (cluster.distribution === "other" || servers.every(({ k3s }) => k3s === null)) return cluster;
  const stated = findServersWithEtcd(cluster, configurations);
  const etcd = servers
    .filter(({ host }) => stated.includes(host) || snapshot.hosts.get(host)?.etcdPeer !== undefined)
    .map(({ host, k3s }): EtcdMember => {
      const names = [...(k3s?.tlsSans ?? []), k3sSettingOf(k3s, "advertise-address") ?? ""];
      return { host, certified: names.flatMap((name) => parseIp(name) ?? []) };
    });
  return { ...cluster, etcd };
}

/** A single k3s server started without `cluster-init` keeps its state in SQLite; RKE2 and kubeadm start with etcd. */
function findServersWithEtcd(
  cluster: Cluster,
  configurations: OverlayMembers["configurations"],
): readonly HostId[] {
  const servers = cluster.servers.map(({ host }) => ({ host, k3s: configurations.get(host)?.k3s ?? null }));
  const isEtcd =
    !DISTRIBUTIONS[cluster.distribution].hasSqlite ||
    servers.length > 1 ||
    servers.some(({ k3s }) => k3s?.isClusterInit === true);
  const all = servers.map(({ k3s }) => k3s);
  return isEtcd ? servers.filter(({ k3s }) => runsEtcd(k3s, all)).map(({ host }) => host) : [];
}
