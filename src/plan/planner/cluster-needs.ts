import {
  type Cluster,
  cached,
  clustersIn,
  familyOfHost,
  type HostId,
  type Snapshot,
  type StagedHost,
} from "#model/index.js";
import { formatPrefix, type Ip, type Prefix } from "#model/ip/index.js";
import { findNodes } from "#model/nodes/index.js";
import type { Network } from "#simulate/boot/index.js";
import { type ClusterFlows, type FleetClasses, labelClasses } from "#simulate/dataplane/index.js";
import { buildPodMtusOf, type PodLife, podMtuOf } from "./running-pods.js";
import { sampleServices, serviceNetworks } from "./service-routes.js";

/** The flows that a change must preserve for clusters. */
export interface ClusterNeeds extends ClusterFlows {
  /** The same classes, split where their hosts need different things. */
  readonly tellApart: (classes: FleetClasses) => FleetClasses;
}

interface ClusterChange {
  readonly before: Snapshot;
  readonly after: Snapshot;
  readonly clusters: readonly Cluster[];
  readonly pods?: PodLife;
}

/** Each node needs a route to the Service network, and its pods need a path for their full-size packets. */
export function findClusterNeeds(
  { before, after, clusters, pods = "running" }: ClusterChange,
  staged: readonly StagedHost[],
): ClusterNeeds {
  const nodes = findNodes(before.hosts, clusters);
  const podMtus = new Map<HostId, number>();
  for (const host of staged) {
    const mtu = nodes.has(host.id) ? podMtuOf(host, pods) : null;
    if (mtu !== null) podMtus.set(host.id, mtu);
  }
  const networks = serviceNetworks(clustersIn(clusters, familyOfHost(staged[0]?.stages[0] ?? {})));
  const stagesOf = new Map(staged.map(({ id, stages }) => [id, stages]));
  const samples = new Map<HostId, readonly Ip[]>();
  const sample = (host: HostId, network: Prefix): readonly Ip[] => {
    const stages = stagesOf.get(host) ?? [];
    return stages.length < 2 ? [] : sampleServices(network, [...stages, after.hosts.get(host) ?? []].flat());
  };
  const labelOf = (host: HostId): string => {
    const network = networks.get(host);
    return `${podMtus.get(host)} ${network && formatPrefix(network)}`;
  };
  return {
    podMtusOf: buildPodMtusOf(staged, podMtus),
    servicesOf: (host) => {
      const network = networks.get(host);
      return network === undefined ? [] : cached(samples, host, () => sample(host, network));
    },
    tellApart: (classes) => labelClasses(classes, staged, new Map(staged.map(({ id }) => [id, labelOf(id)]))),
  };
}

/** A cluster network. The k3s servers' settings take precedence over the fleet file. */
export function clusterNetwork(network: Network, cluster: Cluster, key: "podCidr" | "serviceCidr"): Prefix {
  const [stated] = cluster.servers.flatMap(({ host }) => network.configurations.get(host)?.k3s?.[key] ?? []);
  return stated ?? cluster[key];
}
