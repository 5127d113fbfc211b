import {
  type Cluster,
  type ClusterMember,
  clustersIn,
  type Fleet,
  groupBy,
  type HostId,
  type Snapshot,
  tellNetworks,
  withSlices,
} from "#model/index.js";
import { FAMILIES } from "#model/ip/index.js";
import type { OpenedChange } from "./change.js";
import type { Network } from "./network.js";
import { assignLeases } from "./pod-leases.js";
import { findReplacedRouters } from "./replaced-routers.js";
import { deriveSnapshot } from "./snapshot.js";
import { fleetWithout } from "./without-hosts.js";

/** A network derived from files alone. */
type OfFiles = Network & { readonly fleet: Fleet };

/** A change of files whose two sides have different hosts. */
export interface OtherHosts {
  readonly before: OfFiles;
  readonly after: OfFiles;
  readonly added: ReadonlySet<HostId>;
  readonly removed: ReadonlySet<HostId>;
  /** The old routers, by the name of the machine that replaces each. They count as removed, and those machines as added. */
  readonly replaced: ReadonlyMap<HostId, HostId>;
  /** Both sides as if they had only the hosts that stay. */
  readonly staying: OpenedChange;
}

/**
 * The hosts that only one side has. Returns null if there are none, or if a side is live state, where a missing host may just be
 * silent.
 */
export function findOtherHosts(change: OpenedChange): OtherHosts | null {
  const { before, after } = change;
  if (!isOfFiles(before) || !isOfFiles(after)) return null;
  const replaced = findReplacedRouters(before, after);
  const added = new Set([...onlyIn(after, before), ...replaced.keys()]);
  const removed = new Set([...onlyIn(before, after), ...replaced.values()]);
  if (added.size + removed.size === 0) return null;
  const staying = { ...change, before: without(before, removed), after: without(after, added) };
  return { before, after, added, removed, replaced, staying };
}

/** Both sides with the hosts that stay and the routers that are swapped. An old router has the name of its replacement. */
export function alignRouters({ before, after, added, removed, replaced, staying }: OtherHosts): OpenedChange {
  const names = new Map([...replaced].map(([name, old]) => [old, name]));
  const rename = (id: HostId): HostId => names.get(id) ?? id;
  const fleet = {
    ...before.fleet,
    hosts: before.fleet.hosts.map((host) => ({ ...host, id: rename(host.id) })),
    segments: before.fleet.segments.map((segment) => ({
      ...segment,
      ports: segment.ports.map((port) => ({ ...port, host: rename(port.host) })),
    })),
    operator: before.fleet.operator && rename(before.fleet.operator),
  };
  const configurations = new Map([...before.configurations].map(([id, own]) => [rename(id), own]));
  return {
    ...staying,
    before: without(
      { ...before, fleet, configurations },
      new Set([...removed].filter((id) => !names.has(id))),
    ),
    after: without(after, new Set([...added].filter((id) => !replaced.has(id)))),
  };
}

function isOfFiles(network: Network): network is OfFiles {
  return network.fleet !== null && network.booted === undefined && network.directory === undefined;
}

function onlyIn({ snapshot }: Network, other: Network): ReadonlySet<HostId> {
  return new Set([...snapshot.hosts.keys()].filter((id) => !other.snapshot.hosts.has(id)));
}

function without(network: OfFiles, gone: ReadonlySet<HostId>): Network {
  const fleet = fleetWithout(network.fleet, gone);
  const configurations = new Map([...network.configurations].filter(([id]) => !gone.has(id)));
  return { ...network, ...deriveSnapshot(fleet, configurations, network.hasIpv6), fleet };
}

/** The target with each remaining node keeping its slice of the pod network. Unspecified slices are assigned in member order. */
export function keepPodSlices({ before, after }: OtherHosts): Snapshot {
  return deriveSnapshot(withPodSlices(after.fleet, before), after.configurations, after.hasIpv6).snapshot;
}

/** A fleet that states the slices which its nodes get in an earlier network. */
export function withPodSlices(fleet: Fleet, before: Network): Fleet {
  const told = (before.fleet?.clusters ?? []).map((cluster) => tellNetworks(cluster, before.configurations));
  const leases = FAMILIES.flatMap((family) => clustersIn(told, family)).flatMap(
    (cluster) => assignLeases(cluster, cluster.podCidr).leases,
  );
  const slices = groupBy(leases, ({ host }) => host);
  const statedFor = ({ podCidr, ipv6PodCidr }: ClusterMember) => [podCidr ?? [], ipv6PodCidr ?? []].flat();
  const keepIn = (cluster: Cluster): Cluster => {
    const stated = new Set(
      [...cluster.servers, ...cluster.agents].flatMap(statedFor).map(({ address }) => address),
    );
    const keep = (member: ClusterMember): ClusterMember => {
      const old = (slices.get(member.host) ?? []).map(({ subnet }) => subnet);
      return withSlices(member, [...statedFor(member), ...old.filter(({ address }) => !stated.has(address))]);
    };
    return { ...cluster, servers: cluster.servers.map(keep), agents: cluster.agents.map(keep) };
  };
  return { ...fleet, clusters: fleet.clusters.map(keepIn) };
}
