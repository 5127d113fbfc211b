import { addressesOf, type PlacedAddress } from "#checks/index.js";
import {
  API_PORT,
  type ArpAnswers,
  type Cluster,
  type ClusterNode,
  DISTRIBUTIONS,
  findNodes,
  type Host,
  type HostId,
  type Invariant,
  isClusterLink,
  isDevice,
  isUnread,
  KUBELET_PORT,
  roleOf,
  type Snapshot,
  writeOutSnapshot,
} from "#model/index.js";
import type { Ip } from "#model/ip/index.js";
import { type Network, servicesOf } from "#simulate/boot/index.js";
import { type DomainMember, type Topology, topologyOf } from "#simulate/dataplane/index.js";

/** A fleet as it was found. */
export interface Scene extends Topology {
  readonly snapshot: Snapshot;
  /** The hosts whose state was collected. */
  readonly hosts: readonly Host[];
  /** Hosts that should have answered but did not. Their state in the snapshot comes from their files. */
  readonly silent: readonly Host[];
  /** The cold boot state of the hosts whose files are fully understood. */
  readonly files: ReadonlyMap<HostId, Host>;
  /** The hosts that are a next hop of another host. */
  readonly gateways: ReadonlySet<HostId>;
  /** The host that the operator works from. */
  readonly operator: HostId | null;
  readonly invariants: readonly Invariant[];
  readonly clusters: readonly Cluster[];
  readonly nodes: ReadonlyMap<HostId, ClusterNode>;
  /** The systemd unit that runs a node; null if unknown. */
  readonly unitOf: (host: HostId) => string | null;
  readonly virtualAddresses: ReadonlySet<Ip>;
  /** The addresses of each broadcast domain, without those of the pod network. */
  readonly lans: readonly (readonly PlacedAddress[])[];
  readonly answers: ArpAnswers;
  /** The cluster ports that are not expected: the kubelet's, if the API can run without it and no node has that port open. */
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
  const needsKubelet = clusters.some(({ distribution }) => DISTRIBUTIONS[distribution].hasComponents);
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
    unitOf: (host) => findUnit(network, host),
    virtualAddresses: new Set(clusters.flatMap(({ vip }) => vip ?? [])),
    lans: topology.domains.map((members) => addressesOf(members.filter(isOfLan))),
    answers,
    unusedPorts: !needsKubelet && isOpen(API_PORT) && !isOpen(KUBELET_PORT) ? [KUBELET_PORT] : [],
  };
}

function findUnit({ fleet }: Network, host: HostId): string | null {
  const cluster = fleet?.clusters.find((each) => roleOf(each, host) !== null);
  return fleet && cluster ? servicesOf(fleet)(cluster, host) : null;
}

function findGateways(hosts: readonly Host[], { ownersOf }: Topology): ReadonlySet<HostId> {
  const nextHops = (host: Host): readonly Host[] =>
    host.routes.flatMap(({ gateway }) => (gateway === null ? [] : ownersOf(gateway)));
  return new Set(hosts.flatMap((host) => nextHops(host).flatMap(({ id }) => (id === host.id ? [] : id))));
}

/** Whether a host's state was read from the host itself. */
export function isRead(host: Host): boolean {
  return !isUnread(host) && !isDevice(host) && host.addresses.length > 0;
}
