import { addressesOf, type PlacedAddress } from "#checks/index.js";
import {
  API_PORT,
  type ArpAnswers,
  type Cluster,
  type ClusterNode,
  findNodes,
  type Host,
  type HostId,
  type Invariant,
  isClusterLink,
  isDevice,
  isUnread,
  type Snapshot,
  writeOutSnapshot,
} from "#model/index.js";
import type { IPv4 } from "#model/ip/index.js";
import type { Network } from "#simulate/boot/index.js";
import { type DomainMember, type Topology, topologyOf } from "#simulate/dataplane/index.js";

export const KUBELET_PORT = 10250;

/** A fleet as it was found. */
export interface Scene extends Topology {
  readonly snapshot: Snapshot;
  /** The hosts whose state was collected. */
  readonly hosts: readonly Host[];
  /** Those that were to be asked and gave no answer; what the snapshot has of them is from their files. */
  readonly silent: readonly Host[];
  /** What a cold boot gives the hosts whose files are understood whole. */
  readonly files: ReadonlyMap<HostId, Host>;
  /** The hosts that a route of another one leads to. */
  readonly gateways: ReadonlySet<HostId>;
  /** The host that the operator works from. */
  readonly operator: HostId | null;
  readonly invariants: readonly Invariant[];
  readonly clusters: readonly Cluster[];
  readonly nodes: ReadonlyMap<HostId, ClusterNode>;
  readonly virtualAddresses: ReadonlySet<IPv4>;
  /** The addresses of each broadcast domain, without those of the pod network. */
  readonly lans: readonly (readonly PlacedAddress[])[];
  readonly answers: ArpAnswers;
  /** The ports of a cluster that are not expected: the kubelet's, where the API runs and no node has it open. */
  readonly unusedPorts: readonly number[];
}

/** Indexes a network for the hypotheses. */
export function buildScene(network: Network, answers: ArpAnswers = { heard: [], programs: [] }): Scene {
  const snapshot = writeOutSnapshot(network.snapshot);
  const topology = topologyOf(snapshot);
  const all = [...snapshot.hosts.values()].filter((host) => !isDevice(host));
  const clusters = network.fleet?.clusters ?? [];
  const isOfLan = ({ link }: DomainMember): boolean => !isClusterLink(link);
  const isOpen = (port: number): boolean => all.some(({ listening }) => listening?.includes(port));
  return {
    ...topology,
    snapshot,
    hosts: all.filter(isRead),
    silent: all.filter((host) => !isRead(host)),
    files: network.booted?.hosts ?? new Map(),
    gateways: findGateways(all, topology),
    operator: network.fleet?.operator ?? null,
    invariants: network.fleet?.invariants ?? [],
    clusters,
    nodes: findNodes(snapshot.hosts, clusters),
    virtualAddresses: new Set(clusters.flatMap(({ vip }) => vip ?? [])),
    lans: topology.domains.map((members) => addressesOf(members.filter(isOfLan))),
    answers,
    unusedPorts: isOpen(API_PORT) && !isOpen(KUBELET_PORT) ? [KUBELET_PORT] : [],
  };
}

function findGateways(hosts: readonly Host[], { ownersOf }: Topology): ReadonlySet<HostId> {
  const nextHops = (host: Host): readonly Host[] =>
    host.routes.flatMap(({ gateway }) => (gateway === null ? [] : ownersOf(gateway)));
  return new Set(hosts.flatMap((host) => nextHops(host).flatMap(({ id }) => (id === host.id ? [] : id))));
}

/** Whether what is known of a host is its own word. */
export function isRead(host: Host): boolean {
  return !isUnread(host) && !isDevice(host) && host.addresses.length > 0;
}
