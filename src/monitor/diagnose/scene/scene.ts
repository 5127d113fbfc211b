import { addressesOf, type PlacedAddress } from "#checks/index.js";
import {
  type Cluster,
  clustersIn,
  DISTRIBUTIONS,
  type Host,
  type HostId,
  type Invariant,
  isDevice,
  isIpv6Read,
  isUnread,
  roleOf,
  type Snapshot,
  snapshotIn,
  tellNetworks,
  viewOf,
  writeOutSnapshot,
} from "#model/index.js";
import { type Family, familyOf, IPV4, type Ip } from "#model/ip/index.js";
import { API_PORT, type ClusterNode, findNodes, isClusterLink, KUBELET_PORT } from "#model/nodes/index.js";
import { type Balancers, listMovingAddresses, type MovingAddress } from "#model/pools/index.js";
import type { ArpAnswers } from "#model/probes/index.js";
import { type Network, servicesOf } from "#simulate/boot/index.js";
import { type DomainMember, type Topology, topologyOf } from "#simulate/dataplane/index.js";

/** A fleet as it was found, in the views of one family. */
export interface Scene extends Topology {
  readonly family: Family;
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
  /** All addresses that move, in both families. */
  readonly moving: readonly MovingAddress[];
  readonly balancers: Balancers | undefined;
  /** The addresses of each broadcast domain, without those of the pod network. */
  readonly lans: readonly (readonly PlacedAddress[])[];
  readonly answers: ArpAnswers;
  /** The cluster ports that are not expected: the kubelet's, if the API can run without it and no node has that port open. */
  readonly unusedPorts: readonly number[];
}

/** Indexes a network for the hypotheses. */
export function buildScene(
  network: Network,
  answers: ArpAnswers = { heard: [], programs: [] },
  family = IPV4,
): Scene {
  const snapshot = snapshotIn(writeOutSnapshot(network.snapshot), family);
  const topology = topologyOf(snapshot);
  const all = [...snapshot.hosts.values()].filter((host) => !isDevice(host));
  const stated = network.fleet?.clusters ?? [];
  const clusters =
    family === IPV4
      ? stated
      : clustersIn(
          stated.map((each) => tellNetworks(each, network.configurations)),
          family,
        );
  const isOfLan = ({ link }: DomainMember): boolean => !isClusterLink(link);
  const isOpen = (port: number): boolean => all.some(({ listening }) => listening?.includes(port));
  const needsKubelet = clusters.some(({ distribution }) => DISTRIBUTIONS[distribution].hasComponents);
  return {
    ...topology,
    family,
    snapshot,
    hosts: all.filter(isRead),
    silent: all.filter((host) => !isRead(host)),
    files: family === IPV4 ? (network.booted?.hosts ?? new Map()) : findStated(network, family),
    gateways: findGateways(all, topology),
    operator: network.fleet?.operator ?? null,
    invariants: network.fleet?.invariants ?? [],
    clusters,
    nodes: clusters.length === 0 && stated.length > 0 ? new Map() : findNodes(snapshot.hosts, clusters),
    unitOf: (host) => findUnit(network, host),
    virtualAddresses: new Set(
      clusters.flatMap(({ vip }) => (vip !== null && familyOf(vip) === family ? vip : [])),
    ),
    moving: listMovingAddresses(network),
    balancers: network.balancers,
    lans: topology.domains.map((members) => inUse(addressesOf(members.filter(isOfLan)))),
    answers,
    unusedPorts: !needsKubelet && isOpen(API_PORT) && !isOpen(KUBELET_PORT) ? [KUBELET_PORT] : [],
  };
}

/** These boots have the hosts' leases already. Files that say nothing of IPv6 do not show what is intended. */
function findStated({ booted }: Network, family: Family): Scene["files"] {
  const views = [...(booted?.hosts.values() ?? [])].map((host) => viewOf(host, family));
  const whole = views.filter(({ unmodelled }) => unmodelled.every(({ lease }) => lease));
  return new Map(whole.map((view) => [view.id, { ...view, unmodelled: [] }]));
}

/** Without temporary addresses, and links that have only the kernel's. */
function inUse(lan: readonly PlacedAddress[]): readonly PlacedAddress[] {
  const used = new Set(lan.flatMap(({ link, address }) => (address.origin === "kernel" ? [] : link)));
  return lan.filter(({ link, address }) => used.has(link) && address.origin !== "temporary");
}

function findUnit({ fleet, configurations }: Network, host: HostId): string | null {
  const cluster = fleet?.clusters.find((each) => roleOf(each, host) !== null);
  return fleet && cluster ? servicesOf(fleet, configurations)(cluster, host) : null;
}

function findGateways(hosts: readonly Host[], { ownersOf }: Topology): ReadonlySet<HostId> {
  const nextHops = (host: Host): readonly Host[] =>
    host.routes.flatMap(({ gateway }) => (gateway === null ? [] : ownersOf(gateway)));
  return new Set(hosts.flatMap((host) => nextHops(host).flatMap(({ id }) => (id === host.id ? [] : id))));
}

/** Whether a host's state was read from the host itself. */
export function isRead(host: Host): boolean {
  return (
    !isUnread(host) && !isDevice(host) && (host.isIpv6View ? isIpv6Read(host) : host.addresses.length > 0)
  );
}
