import {
  type Cluster,
  DISTRIBUTIONS,
  type EtcdMember,
  type Host,
  type HostId,
  k3sSettingOf,
  runsEtcd,
  type Snapshot,
} from "#model/index.js";
import { parseIPv4 } from "#model/ip/index.js";
import { nodeAddress, type OverlayMembers } from "./overlay-nodes.js";

/** The servers that have an etcd member, with the address that peers connect to: `node-ip`, else the node address; k3s, pkg/etcd. */
export function deriveEtcdMembers({
  cluster,
  hosts,
  configurations,
}: OverlayMembers): ReadonlyMap<HostId, Host> {
  if (cluster.distribution === "other") return new Map();
  return new Map(
    findServersWithEtcd(cluster, configurations).flatMap((id) => {
      const [host, k3s] = [hosts.get(id), configurations.get(id)?.k3s ?? null];
      const peer = host === undefined ? null : (k3s?.nodeIp ?? nodeAddress(host, k3s));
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
      return { host, certified: names.flatMap((name) => parseIPv4(name) ?? []) };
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
