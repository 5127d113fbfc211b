import {
  ensureRoot,
  type LabCluster,
  type LabNode,
  type LabSpecification,
  NODE_INIT,
  nodeFiles,
  type ProxyMode,
} from "#hosts/lab/index.js";
import {
  type Cluster,
  type ClusterMember,
  DISTRIBUTIONS,
  err,
  type Host,
  linkOf,
  MAIN_TABLE,
  ok,
  type Result,
  roleOf,
  type Snapshot,
} from "#model/index.js";
import { covers, formatIPv4, formatPrefix, type Prefix } from "#model/ip/index.js";
import { assignLeases } from "#simulate/boot/index.js";
import type { FleetNetwork } from "./fleet-network.js";

/** Adds real Kubernetes to the booted hosts of each cluster that a lab can run. Builds their root, if needed. */
export async function withClusters(
  lab: LabSpecification,
  { fleet, network }: FleetNetwork,
  proxyMode: ProxyMode,
): Promise<Result<LabSpecification, string>> {
  const hosts = new Map(lab.hosts.map((host) => [host.id, host]));
  const clusters: LabCluster[] = [];
  for (const stated of fleet.clusters.filter(({ distribution }) => DISTRIBUTIONS[distribution].runsInLab)) {
    const cluster = specifyCluster(stated, network.snapshot, proxyMode);
    if (!cluster.ok) return cluster;
    for (const node of cluster.value.nodes) {
      const host = hosts.get(node.host);
      if (host?.kind !== "systemd")
        return err(
          `the node \`${node.host}\` does not boot, because it is the operator or has an unknown \`os\``,
        );
      const files = [...nodeFiles(cluster.value, node), ...host.files];
      hosts.set(host.id, { ...host, root: await ensureRoot("kubernetes"), init: NODE_INIT, files });
    }
    clusters.push(cluster.value);
  }
  return ok({ ...lab, hosts: [...hosts.values()], clusters });
}

/** What kubeadm is told of a cluster whose hosts have booted into this state. */
export function specifyCluster(
  cluster: Cluster,
  snapshot: Snapshot,
  proxyMode: ProxyMode,
): Result<LabCluster, string> {
  const { leases, issues } = assignLeases(withRoutedSubnets(cluster, snapshot), cluster.podCidr);
  if (issues.length > 0) return err(`the \`podCidr\` of \`${cluster.name}\` has no subnet for each node`);
  const nodes: LabNode[] = [];
  for (const { host, subnet } of leases) {
    const state = snapshot.hosts.get(host);
    const uplink = state === undefined ? null : findUplink(state);
    if (state === undefined || uplink === null)
      return err(`the node \`${host}\` has no static address, and a lab has no DHCP server`);
    const unrouted = leases.filter((peer) => peer.host !== host && !hasRoute(state, peer.subnet, cluster));
    nodes.push({
      host,
      isServer: roleOf(cluster, host) === "server",
      ...uplink,
      podCidr: formatPrefix(subnet),
      unrouted: unrouted.map((peer) => formatPrefix(peer.subnet)),
    });
  }
  const [first, ...others] = nodes;
  if (first?.isServer !== true) return err(`the cluster \`${cluster.name}\` has no server`);
  const [podCidr, serviceCidr] = [formatPrefix(cluster.podCidr), formatPrefix(cluster.serviceCidr)];
  return ok({ nodes: [first, ...others], podCidr, serviceCidr, proxyMode });
}

/** Where the fleet file gives a node no pod subnet, the routes of other hosts may. */
function withRoutedSubnets(cluster: Cluster, { hosts }: Snapshot): Cluster {
  const toPods = [...hosts.values()]
    .flatMap(({ routes }) => routes)
    .filter(
      ({ destination }) =>
        covers(cluster.podCidr, destination) && destination.length > cluster.podCidr.length,
    );
  const complete = (member: ClusterMember): ClusterMember => {
    const route = toPods.find(({ gateway }) =>
      hosts.get(member.host)?.addresses.some(({ ip }) => ip === gateway),
    );
    return { ...member, podCidr: member.podCidr ?? route?.destination ?? null };
  };
  return { ...cluster, servers: cluster.servers.map(complete), agents: cluster.agents.map(complete) };
}

/** Like the kubelet, this prefers the first address on the link of the default route. */
function findUplink(host: Host): Pick<LabNode, "address" | "hasDefaultRoute" | "mtu"> | null {
  const [route] = host.routes
    .filter(({ table, destination }) => table === MAIN_TABLE && destination.length === 0)
    .toSorted((one, other) => one.metric - other.metric);
  const usable = host.addresses.filter(({ scope }) => scope === "global");
  const address = usable.find(({ link }) => link === route?.link) ?? usable[0];
  const link = address && linkOf(host, address.link);
  if (!address || !link) return null;
  return { address: formatIPv4(address.ip), hasDefaultRoute: link.name === route?.link, mtu: link.mtu };
}

function hasRoute({ routes }: Host, subnet: Prefix, { podCidr }: Cluster): boolean {
  return routes.some(({ destination }) => covers(podCidr, destination) && covers(destination, subnet));
}
