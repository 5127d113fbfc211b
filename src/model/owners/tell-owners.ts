import { comparePrefixes, familyOf, IPV6, type Ip, type Prefix, prefix, prefixKey } from "#model/ip/index.js";
import { familiesOfCluster, networkIn, networksOf, podLengthsOf } from "../cluster-families.js";
import { roleOf } from "../cluster-role.js";
import { serviceOfRole } from "../distribution.js";
import { changeViews, familyOfHost, viewOf } from "../family-view.js";
import { findIpv6Gateways, routedAddress } from "../flannel/address.js";
import { rowOf } from "../flannel/entries.js";
import type { Cluster } from "../fleet.js";
import type { AnnouncedAddress, Host, HostOwners } from "../host.js";
import type { HostId, LinkName } from "../identifiers.js";
import { findLeftOvers, findSlices, type Slices } from "../left-overs.js";
import { isFlannelLink } from "../link-role.js";
import { distinctBy } from "../maps.js";
import { mapHosts, type Snapshot } from "../snapshot.js";
import { findElected, isRoutedByCni, ownerOfLink } from "./owner.js";

/** The service that sets up a cluster member's pod network, or null if unknown. */
export type ServiceOf = (cluster: Cluster, host: HostId) => string | null;

/** The same network with what is known of its owners noted on each host; a host that has such a note keeps it. */
export function tellOwners(
  snapshot: Snapshot,
  clusters: readonly Cluster[],
  serviceOf: ServiceOf = usualService,
): Snapshot {
  if ([...snapshot.hosts.values()].every(({ owners }) => owners !== undefined)) return snapshot;
  const seen = {
    slices: findSlices(snapshot.hosts.values()),
    gateways: findIpv6Gateways(snapshot.hosts.values()),
  };
  return mapHosts(snapshot, (host) =>
    host.owners === undefined ? { ...host, owners: ownersOf(host, clusters, serviceOf, seen) } : host,
  );
}

/** Notes that a host's files state its routes to these destinations. The same host if none of them counted as the CNI's. */
export function claimPodRoutes(host: Host, destinations: readonly Prefix[]): Host {
  return changeViews(host, (view) => claimInFamily(view, destinations));
}

function claimInFamily(host: Host, destinations: readonly Prefix[]): Host {
  const claimed = destinations.filter((destination) => isRoutedByCni(destination, host.owners));
  if (host.owners === undefined || claimed.length === 0) return host;
  const all = distinctBy([...(host.owners.statedPodRoutes ?? []), ...claimed], prefixKey);
  const owners = { ...host.owners, statedPodRoutes: all.toSorted(comparePrefixes) };
  return { ...host, owners: { ...owners, announced: announcedBy(host, owners, findLeftOvers(host)) } };
}

function usualService(cluster: Cluster, host: HostId): string | null {
  return serviceOfRole(cluster.distribution, roleOf(cluster, host) ?? "server");
}

function ownersOf(
  host: Host,
  clusters: readonly Cluster[],
  serviceOf: ServiceOf,
  { slices, gateways }: { readonly slices: Slices; readonly gateways: ReadonlySet<Ip> },
): HostOwners {
  const own = clusters.filter((cluster) => roleOf(cluster, host.id) !== null);
  const [first] = own;
  const shared = {
    service: first === undefined ? null : serviceOf(first, host.id),
    virtualAddresses: own.flatMap(({ vip }) => (vip === null ? [] : [vip])),
    ...flannelPodOf(first),
  };
  const tell = (view: Host): Pick<HostOwners, "podNetworks" | "announced"> => {
    const stated = own.flatMap(
      (cluster) => networkIn(networksOf(cluster, "podCidr"), familyOfHost(view)) ?? [],
    );
    const podNetworks = stated.length > 0 ? stated : usualPodNetworks(view);
    const owners = { ...shared, podNetworks, announced: null };
    return {
      podNetworks,
      announced: announcedBy(view, owners, findLeftOvers({ ...view, owners }, slices), gateways),
    };
  };
  const [ipv4, ipv6] = [tell(host), host.ipv6 && tell(viewOf(host, IPV6))];
  if (!ipv6?.podNetworks.length) return { ...shared, ...ipv4 };
  const isIpv6First = ipv4.podNetworks.length === 0 || (first && familiesOfCluster(first)[0] === IPV6);
  return { ...shared, ...ipv4, ipv6, ...(isIpv6First && { isIpv6First }) };
}

function flannelPodOf(cluster: Cluster | undefined): Pick<HostOwners, "flannelPod"> {
  if (cluster?.flannelPods === undefined) return {};
  const { nodes: _, ...flannelPod } = cluster.flannelPods;
  return { flannelPod };
}

/** For a host with flannel's links but no known network: one of the usual size, of which each node has a part. */
function usualPodNetworks(host: Host): readonly Prefix[] {
  const { network } = podLengthsOf(familyOfHost(host));
  const first = host.addresses.find(
    ({ link, length, scope }) => isFlannelLink(link) && length > network && scope === "global",
  );
  return first === undefined ? [] : [prefix(first.ip, network)];
}

/** The near end of the tunnel in use; without one the first address on the link by which pods of others are reached. */
function announcedBy(
  host: Host,
  owners: HostOwners,
  left: ReadonlySet<LinkName>,
  gateways: ReadonlySet<Ip> = new Set(),
): AnnouncedAddress | null {
  const { overlay } = host;
  const row = overlay?.table.backend === "host-gw" ? rowOf(overlay.table, host.id) : null;
  if (overlay !== undefined && row !== null) return { link: overlay.link, ip: row.address };
  for (const link of host.links.filter(({ name }) => !left.has(name))) {
    const { type, name } = link;
    if (ownerOfLink(link) === null || type.kind !== "vxlan" || name !== (overlay?.link ?? name)) continue;
    if (type.local !== null && type.lower !== null && familyOf(type.local) === familyOfHost(host))
      return { link: type.lower, ip: type.local };
  }
  const [way] = host.routes.filter(
    ({ destination, gateway, link }) =>
      gateway !== null && isRoutedByCni(destination, owners) && !(link !== null && left.has(link)),
  );
  // No step leaves an elected address ahead of the host's own.
  const addresses = host.addresses.filter(({ ip }) => findElected(host, ip) === null);
  const first = routedAddress({ ...host, addresses }, way?.link, gateways);
  return first === undefined ? null : { link: first.link, ip: first.ip };
}
