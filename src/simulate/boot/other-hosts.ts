import { deviceConfiguration } from "#formats/fleet/index.js";
import {
  type Cluster,
  type ClusterMember,
  clustersIn,
  type Fleet,
  type FleetHost,
  groupBy,
  type HostId,
  type Port,
  type Snapshot,
  tellNetworks,
  withSlices,
} from "#model/index.js";
import { FAMILIES } from "#model/ip/index.js";
import type { Network } from "./network.js";
import { assignLeases } from "./pod-leases.js";
import { deriveSnapshot } from "./snapshot.js";

/** A network derived from files alone. */
type OfFiles = Network & { readonly fleet: Fleet };

/** A change of files whose two sides have different hosts. */
export interface OtherHosts {
  readonly before: OfFiles;
  readonly after: OfFiles;
  readonly added: ReadonlySet<HostId>;
  readonly removed: ReadonlySet<HostId>;
  /** The interfaces that a device gains or loses with these hosts, because they lead to no other. */
  readonly devicePorts: readonly Port[];
  /** Both sides as if they had only the hosts that stay, and none of `devicePorts`. */
  readonly staying: Readonly<Record<"before" | "after", Network>>;
}

/**
 * The hosts that only one side has. Returns null if there are none, or if a side is live state, where a missing host may just be
 * silent.
 */
export function findOtherHosts(before: Network, after: Network): OtherHosts | null {
  if (!isOfFiles(before) || !isOfFiles(after)) return null;
  const [added, removed] = [onlyIn(after, before), onlyIn(before, after)];
  if (added.size + removed.size === 0) return null;
  const [lost, gained] = [
    portsFor(removed, before.fleet, after.fleet),
    portsFor(added, after.fleet, before.fleet),
  ];
  const staying = { before: without(before, removed, lost), after: without(after, added, gained) };
  return { before, after, added, removed, devicePorts: [...lost, ...gained], staying };
}

function isOfFiles(network: Network): network is OfFiles {
  return network.fleet !== null && network.booted === undefined && network.directory === undefined;
}

function onlyIn({ snapshot }: Network, other: Network): ReadonlySet<HostId> {
  return new Set([...snapshot.hosts.keys()].filter((id) => !other.snapshot.hosts.has(id)));
}

/** The device interfaces that `other` lacks, and that share their segment only with the hosts in `gone`. */
function portsFor(gone: ReadonlySet<HostId>, { hosts, segments }: Fleet, other: Fleet): readonly Port[] {
  const deviceIn = (all: Fleet["hosts"], host: HostId) => all.find(({ id }) => id === host)?.device;
  return segments.flatMap(({ ports }) => {
    const [port, ...more] = ports.filter(({ host }) => !gone.has(host));
    if (port === undefined || more.length > 0 || ports.length === 1) return [];
    const isNew = deviceIn(other.hosts, port.host)?.links.every(({ name }) => name !== port.link);
    return isNew && deviceIn(hosts, port.host) !== undefined ? port : [];
  });
}

function withoutPorts(host: FleetHost, ports: readonly Port[]): FleetHost {
  const { id, device } = host;
  if (device === undefined) return host;
  const stays = (name: string): boolean => !ports.some((port) => port.host === id && port.link === name);
  const links = device.links.filter(({ name }) => stays(name));
  return { ...host, device: { ...device, links, routes: device.routes.filter(({ link }) => stays(link)) } };
}

function without(network: OfFiles, gone: ReadonlySet<HostId>, devicePorts: readonly Port[]): Network {
  const stays = ({ host }: { readonly host: HostId }): boolean => !gone.has(host);
  const isWired = (port: Port): boolean => stays(port) && !devicePorts.includes(port);
  const { hosts, segments, clusters, operator } = network.fleet;
  const fleet = {
    ...network.fleet,
    hosts: hosts.filter(({ id }) => !gone.has(id)).map((host) => withoutPorts(host, devicePorts)),
    segments: segments
      .map((segment) => ({ ...segment, ports: segment.ports.filter(isWired) }))
      .filter(({ ports }) => ports.length > 0),
    clusters: clusters
      .map((each) => ({ ...each, servers: each.servers.filter(stays), agents: each.agents.filter(stays) }))
      .filter(({ servers, agents }) => servers.length + agents.length > 0),
    operator: operator !== null && gone.has(operator) ? null : operator,
  };
  const configurations = new Map([...network.configurations].filter(([id]) => !gone.has(id)));
  for (const { id, device, source } of fleet.hosts)
    if (device !== undefined && devicePorts.some(({ host }) => host === id))
      configurations.set(id, deviceConfiguration(device, source));
  return { ...network, ...deriveSnapshot(fleet, configurations, network.hasIpv6), fleet };
}

/** The target with each remaining node keeping its slice of the pod network. Unspecified slices are assigned in member order. */
export function keepPodSlices({ before, after }: OtherHosts): Snapshot {
  const told = before.fleet.clusters.map((cluster) => tellNetworks(cluster, before.configurations));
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
  const fleet = { ...after.fleet, clusters: after.fleet.clusters.map(keepIn) };
  return deriveSnapshot(fleet, after.configurations, after.hasIpv6).snapshot;
}
