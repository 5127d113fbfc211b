import { familyOf, IPV6, type Ip } from "#model/ip/index.js";
import { type PodNetworkPort, SOFTWARE } from "#model/software/index.js";
import { componentOf } from "../components.js";
import { DISTRIBUTIONS, factsOfService } from "../distribution.js";
import { viewOf } from "../family-view.js";
import type { Cluster } from "../fleet.js";
import { type Host, MAIN_TABLE, type NodeMove } from "../host.js";
import type { HostId } from "../identifiers.js";
import { linksInUse } from "../left-overs.js";
import type { Link } from "../link.js";
import { hasRole, isCniLink } from "../link-role.js";
import { memoized } from "../memoized.js";
import { findElected } from "../owners/owner.js";
import { podNetworkPortsOn } from "./pod-network-modes.js";

/** A TCP port of a cluster, with who has to reach it and where. */
export interface ClusterPort {
  readonly number: number;
  readonly purpose: string;
  readonly from: "all" | "servers";
  readonly to: "all" | "servers";
  /** It may be open only at a virtual address. */
  readonly isOptional?: true;
}

export const API_PORT = 6443;
export const KUBELET_PORT = 10250;
export const SSH_PORT = 22;
/** MetalLB's default; the speakers agree over it on who answers for an address in layer 2 (internal/speakerlist). */
export const SPEAKER_PORT = 7946;
/** Represents any port on which pods connect to each other. */
export const WORKLOAD_PORT = 8080;
/** The one port that k3s and kubeadm do not have. */
export const RKE2_SUPERVISOR = DISTRIBUTIONS.rke2.joinPort;

/**
 * https://docs.k3s.io/installation/requirements, https://docs.rke2.io/install/requirements and
 * https://kubernetes.io/docs/reference/networking/ports-and-protocols/. The UDP ports of tunnels are those that their links have.
 */
export const CLUSTER_PORTS: readonly ClusterPort[] = [
  { number: API_PORT, purpose: "the API server", from: "all", to: "servers" },
  { number: RKE2_SUPERVISOR, purpose: "the RKE2 supervisor", from: "all", to: "servers" },
  { number: KUBELET_PORT, purpose: "the kubelet", from: "all", to: "all" },
  { number: 2379, purpose: "etcd clients", from: "servers", to: "servers" },
  { number: 2380, purpose: "etcd peers", from: "servers", to: "servers" },
];

/** The cluster ports as numbered on a host, with that of a load balancer for the API that runs on it. */
export function clusterPortsOn(host: Host): readonly ClusterPort[] {
  if (host.components === undefined) return CLUSTER_PORTS;
  const own = CLUSTER_PORTS.map((port) => ({
    ...port,
    number: statedPort(host, port.number) ?? port.number,
  }));
  const number = componentOf(host, "kube-apiserver")?.endpointPort ?? 0;
  return number !== apiPortOf(host) && host.listening?.includes(number)
    ? [...own, { number, purpose: "the API's load balancer", from: "all", to: "servers", isOptional: true }]
    : own;
}

/** The number that a host's settings give in place of a default port, if they were read. */
export function statedPort(host: Host | undefined, usual: number): number | undefined {
  if (usual === KUBELET_PORT) return componentOf(host, "kubelet")?.port;
  return usual === API_PORT ? componentOf(host, "kube-apiserver")?.port : undefined;
}

/** Where the API server of a host listens. */
export function apiPortOf(host: Host | undefined): number {
  return statedPort(host, API_PORT) ?? API_PORT;
}

/** A host as a node of a cluster. */
export interface ClusterNode {
  readonly host: Host;
  readonly cluster: string;
  /** null if unknown. */
  readonly isServer: boolean | null;
}

/** The members of the stated clusters; without any, the hosts that look like nodes, as one cluster. */
export function findNodes(
  hosts: ReadonlyMap<HostId, Host>,
  clusters: readonly Cluster[],
): ReadonlyMap<HostId, ClusterNode> {
  const stated = clusters.flatMap(({ name, servers, agents }) =>
    [...servers, ...agents].flatMap((member, place) => {
      const host = hosts.get(member.host);
      return host === undefined ? [] : [{ host, cluster: name, isServer: place < servers.length }];
    }),
  );
  const seen = (clusters.length > 0 ? [] : [...hosts.values()])
    .filter(looksLikeNode)
    .map((host) => ({ host, cluster: "", isServer: seemsServer(host) }));
  return new Map([...stated, ...seen].map((node) => [node.host.id, node]));
}

/** The TCP ports of Kubernetes on one node that another may have to reach. If a server's listening ports are known, they show whether it has etcd. */
export function portsBetween(
  from: ClusterNode | undefined,
  to: ClusterNode | undefined,
): readonly ClusterPort[] {
  if (from === undefined || to === undefined || from === to || from.cluster !== to.cluster) return [];
  const { listening, owners } = to.host;
  return clusterPortsOn(to.host).filter((port) => {
    if (
      (port.from === "servers" && from.isServer === false) ||
      (port.to === "servers" && to.isServer === false)
    )
      return false;
    if (port.number === RKE2_SUPERVISOR) {
      const { joinPort, units } = factsOfService(owners?.service);
      return listening?.includes(port.number) ?? (units === null || joinPort === port.number);
    }
    return port.from === "all" || listening?.includes(port.number) !== false;
  });
}

/** The ports of a pod network that two nodes both run. */
export function podNetworkPortsBetween(
  from: ClusterNode | undefined,
  to: ClusterNode | undefined,
): readonly PodNetworkPort[] {
  if (from === undefined || to === undefined || from === to || from.cluster !== to.cluster) return [];
  const own = podNetworkPortsOn(from.host);
  return podNetworkPortsOn(to.host).filter((port) => own.some(({ purpose }) => purpose === port.purpose));
}

/** The TCP ports of Kubernetes and of the pod network, which a gate can connect to. */
export function gatedPortsBetween(
  from: ClusterNode | undefined,
  to: ClusterNode | undefined,
): readonly number[] {
  const ofPods = podNetworkPortsBetween(from, to).filter(
    ({ protocol, isRoaming }) => protocol === "tcp" && !isRoaming,
  );
  return [...portsBetween(from, to), ...ofPods].map(({ number }) => number);
}

/** Up to this many nodes, all pairs are probed. */
const ALL_PAIRS_UP_TO = 16;

/** The pairs to probe. In a larger cluster, unless `isAll`: each node and each server, in both directions, and each node and the next. */
export function pairNodes(
  nodes: readonly ClusterNode[],
  isAll = false,
): readonly (readonly [from: ClusterNode, to: ClusterNode])[] {
  return [...new Set(nodes.map(({ cluster }) => cluster))].flatMap((cluster) => {
    const own = nodes.filter((node) => node.cluster === cluster);
    const isHub = (node: ClusterNode, place: number): boolean =>
      isAll || own.length <= ALL_PAIRS_UP_TO || node.isServer === true || place === 0;
    return own.flatMap((from, one) =>
      own
        .filter(
          (to, other) =>
            one !== other && (isHub(from, one) || isHub(to, other) || Math.abs(one - other) === 1),
        )
        .map((to) => [from, to] as const),
    );
  });
}

/** The address that the other nodes know a host by, as far as its state tells: that of etcd, its service or the pod network, else the first beside its default route. */
export function nodeAddressOf(host: Host): Ip | null {
  const { etcdPeer, owners, links, routes, addresses } = host;
  const outer = new Set(
    links.flatMap((link) =>
      isClusterLink(link) || hasRole(link.name, "container-bridge") ? [] : [link.name],
    ),
  );
  const own = addresses.filter(({ link, scope }) => scope === "global" && outer.has(link));
  const [uplink] = routes
    .filter(({ table, destination }) => table === MAIN_TABLE && destination.length === 0)
    .sort((a, b) => a.metric - b.metric);
  // IPv6 lists a virtual address before the host's own.
  const fixed = own.filter(
    ({ ip }) => !(host.isIpv6View && owners?.virtualAddresses.includes(ip)) && !findElected(host, ip),
  );
  const named = [
    etcdPeer,
    owners?.nodeIp,
    owners?.announced?.ip,
    ...linksInUse(host).map(({ type }) => (type.kind === "vxlan" ? type.local : null)),
  ];
  return (
    named.find((address) => own.some(({ ip }) => ip === address)) ??
    (fixed.find(({ link }) => link === uplink?.link) ?? fixed[0])?.ip ??
    null
  );
}

/** A node in each family that its cluster uses, the primary one first. */
export function nodeViewsOf(host: Host): readonly [Host, ...Host[]] {
  if (host.owners?.ipv6 === undefined) return [host];
  const view = viewOf(host, IPV6);
  if (!host.owners.isIpv6First) return [host, view];
  return host.owners.podNetworks.length === 0 ? [view] : [view, host];
}

/** `nodeAddressOf` each of those views. */
export function nodeAddressesOf(host: Host | undefined): readonly Ip[] {
  return host === undefined ? [] : listNodeAddresses(host);
}

const listNodeAddresses = memoized((host: Host): readonly Ip[] =>
  nodeViewsOf(host).flatMap((view) => nodeAddressOf(view) ?? []),
);

/** The node addresses that differ between two states of a host, that of the primary family first. */
export function nodeMovesOf(before: Host | undefined, after: Host | undefined): readonly NodeMove[] {
  const next = nodeAddressesOf(after);
  return nodeAddressesOf(before).flatMap((oldIp) => {
    const newIp = next.find((ip) => familyOf(ip) === familyOf(oldIp)) ?? oldIp;
    return newIp === oldIp ? [] : { oldIp, newIp };
  });
}

/** Links that the cluster makes for its own networks: their prefixes lie in the pod or service CIDR on purpose. */
export function isClusterLink(link: Link): boolean {
  return link.type.kind === "vxlan" || isCniLink(link.name) || hasRole(link.name, "veth");
}

function looksLikeNode({ links, listening }: Host): boolean {
  return listening?.includes(KUBELET_PORT) === true || links.some(({ name }) => isOfNode(name));
}

function isOfNode(name: string): boolean {
  return isCniLink(name) && !SOFTWARE.some(({ alsoOutsideClusters }) => alsoOutsideClusters?.test(name));
}

function seemsServer(host: Host): boolean | null {
  return host.etcdPeer !== undefined || (host.listening?.includes(apiPortOf(host)) ?? null);
}

/** The port of the URL by which members join. */
export function joinPortOf({ distribution }: Pick<Cluster, "distribution">): number {
  return DISTRIBUTIONS[distribution].joinPort;
}
