import {
  type Family,
  familyOf,
  IPV4,
  IPV6,
  type Ip,
  isIPv6,
  type Prefix,
  parseIp,
  parseIpPrefix,
  prefix,
} from "#model/ip/index.js";
import type { HostConfiguration } from "./configuration.js";
import type { Cluster, ClusterMember } from "./fleet.js";
import type { HostId } from "./identifiers.js";
import { type K3sConfiguration, valuesOfFlag } from "./k3s-configuration.js";
import { distinctBy } from "./maps.js";

type NetworkKey = "podCidr" | "serviceCidr";
type Networks = Pick<Cluster, NetworkKey | `${NetworkKey}s`>;

const FLAGS = { podCidr: "cluster-cidr", serviceCidr: "service-cidr" } as const;

/** What a server takes if its first node address is IPv6; k3s, pkg/util/net.go (GetDefaultAddresses). */
export const DEFAULT_IPV6_NETWORKS: Readonly<Record<NetworkKey, Prefix>> = {
  podCidr: prefix(IPV6.fromBits(0xfd000042n << 96n), 56),
  serviceCidr: prefix(IPV6.fromBits(0xfd000043n << 96n), 112),
};

/** The usual prefix lengths of a pod network, and of a node's slice (the controller manager's `--node-cidr-mask-size`). */
export function podLengthsOf(family: Family): { readonly network: number; readonly slice: number } {
  return family === IPV4 ? { network: 16, slice: 24 } : { network: 56, slice: 64 };
}

/** The addresses of `node-ip` in their order, one for each family. etcd and the API server use the first. */
export function nodeIpsOf(k3s: K3sConfiguration | null | undefined): readonly Ip[] {
  if (!k3s) return [];
  const listed = valuesOfFlag(k3s, "node-ip").flatMap((text) => parseIp(text) ?? []);
  return distinctBy(k3s.nodeIp === null ? listed : [...listed, k3s.nodeIp], familyOf);
}

/** The address of one family in `node-ip`, or null. */
export function nodeIpIn(k3s: K3sConfiguration | null | undefined, family: Family): Ip | null {
  return family === IPV4 ? (k3s?.nodeIp ?? null) : (nodeIpsOf(k3s).find((ip) => isIPv6(ip)) ?? null);
}

/** The networks of `cluster-cidr` or `service-cidr` in their order, one for each family. */
export function statedNetworks(k3s: K3sConfiguration, key: NetworkKey): readonly Prefix[] {
  const listed = valuesOfFlag(k3s, FLAGS[key]).flatMap((text) => parseIpPrefix(text) ?? []);
  const own = k3s[key];
  return distinctBy(own === null ? listed : [...listed, own], ({ address }) => familyOf(address));
}

/** A cluster's networks of one kind, that of its primary family first. */
export function networksOf(cluster: Networks, key: NetworkKey): readonly Prefix[] {
  return cluster[`${key}s`] ?? [cluster[key]];
}

/** The first of these networks that belongs to a family. */
export function networkIn(networks: readonly Prefix[], family: Family): Prefix | undefined {
  return networks.find(({ address }) => familyOf(address) === family);
}

/** The families of a cluster's pods, the primary one first. */
export function familiesOfCluster(cluster: Networks): readonly Family[] {
  return networksOf(cluster, "podCidr").map(({ address }) => familyOf(address));
}

/** The cluster with other networks of one kind; unchanged if there are none. */
export function withNetworks(cluster: Cluster, key: NetworkKey, networks: readonly Prefix[]): Cluster {
  if (networks.length === 0) return cluster;
  const isListed = networkIn(networks, IPV6) !== undefined || cluster[`${key}s`] !== undefined;
  return {
    ...cluster,
    [key]: networkIn(networks, IPV4) ?? cluster[key],
    ...(isListed && { [`${key}s`]: networks }),
  };
}

/** The cluster with the networks that its servers' settings give, which take precedence over the fleet file. */
export function tellNetworks(
  cluster: Cluster,
  configurations: ReadonlyMap<HostId, HostConfiguration>,
): Cluster {
  const servers = cluster.servers.flatMap(({ host }) => configurations.get(host)?.k3s ?? []);
  const [nodeIp] = servers.flatMap(nodeIpsOf);
  const tell = (known: Cluster, key: NetworkKey): Cluster => {
    const stated = servers.map((k3s) => statedNetworks(k3s, key)).find(({ length }) => length > 0);
    const isByDefault = nodeIp !== undefined && isIPv6(nodeIp) && cluster[`${key}s`] === undefined;
    return withNetworks(known, key, stated ?? (isByDefault ? [DEFAULT_IPV6_NETWORKS[key]] : []));
  };
  return tell(tell(cluster, "podCidr"), "serviceCidr");
}

/** The clusters that use a family, with its networks and slices as their `podCidr` and `serviceCidr`. */
export function clustersIn(clusters: readonly Cluster[], family: Family): readonly Cluster[] {
  return clusters.flatMap((cluster) => {
    const podCidr = networkIn(networksOf(cluster, "podCidr"), family);
    if (podCidr === undefined) return [];
    if (family === IPV4) return cluster;
    const serviceCidr =
      networkIn(networksOf(cluster, "serviceCidr"), family) ?? DEFAULT_IPV6_NETWORKS.serviceCidr;
    const slice = (member: ClusterMember): ClusterMember => ({
      ...member,
      podCidr: member.ipv6PodCidr ?? null,
    });
    return {
      ...cluster,
      podCidr,
      serviceCidr,
      servers: cluster.servers.map(slice),
      agents: cluster.agents.map(slice),
    };
  });
}

/** A member with these slices of the pod networks, and its old ones in any other family. */
export function withSlices(member: ClusterMember, slices: readonly Prefix[]): ClusterMember {
  const ipv6PodCidr = networkIn(slices, IPV6);
  return {
    ...member,
    podCidr: networkIn(slices, IPV4) ?? member.podCidr,
    ...(ipv6PodCidr && { ipv6PodCidr }),
  };
}
