import { comparePrefixes, type Prefix, prefix, prefixKey } from "#model/ip/index.js";
import { roleOf } from "../cluster-role.js";
import { serviceOfRole } from "../distribution.js";
import { rowOf } from "../flannel/entries.js";
import type { Cluster } from "../fleet.js";
import type { AnnouncedAddress, Host, HostOwners } from "../host.js";
import type { HostId, LinkName } from "../identifiers.js";
import { findLeftOvers, findSlices, type Slices } from "../left-overs.js";
import { isFlannelLink } from "../link-role.js";
import { distinctBy } from "../maps.js";
import { mapHosts, type Snapshot } from "../snapshot.js";
import { isRoutedByCni, ownerOfLink } from "./owner.js";

/** The service that sets up a cluster member's pod network, or null if unknown. */
export type ServiceOf = (cluster: Cluster, host: HostId) => string | null;

/** The same network with what is known of its owners noted on each host; a host that has such a note keeps it. */
export function tellOwners(
  snapshot: Snapshot,
  clusters: readonly Cluster[],
  serviceOf: ServiceOf = usualService,
): Snapshot {
  const slices = findSlices(snapshot.hosts.values());
  return mapHosts(snapshot, (host) =>
    host.owners === undefined ? { ...host, owners: ownersOf(host, clusters, serviceOf, slices) } : host,
  );
}

/** Notes that a host's files state its routes to these destinations. The same host if none of them counted as the CNI's. */
export function claimPodRoutes(host: Host, destinations: readonly Prefix[]): Host {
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
  slices: Slices,
): HostOwners {
  const own = clusters.filter((cluster) => roleOf(cluster, host.id) !== null);
  const podNetworks = own.length > 0 ? own.map(({ podCidr }) => podCidr) : usualPodNetworks(host);
  const [first] = own;
  const owners = {
    service: first === undefined ? null : serviceOf(first, host.id),
    podNetworks,
    virtualAddresses: own.flatMap(({ vip }) => (vip === null ? [] : [vip])),
    announced: null,
  };
  const left = findLeftOvers({ ...host, owners }, slices);
  return { ...owners, announced: announcedBy(host, owners, left) };
}

/** For a host with flannel's links but no known cluster: flannel's usual network, a /16 of which each node has a part. */
function usualPodNetworks({ addresses }: Host): readonly Prefix[] {
  const [first] = addresses.filter(({ link, length }) => isFlannelLink(link) && length > 16);
  return first === undefined ? [] : [prefix(first.ip, 16)];
}

/** The near end of the tunnel in use; without one the first address on the link by which pods of others are reached. */
function announcedBy(host: Host, owners: HostOwners, left: ReadonlySet<LinkName>): AnnouncedAddress | null {
  const { overlay } = host;
  const row = overlay?.table.backend === "host-gw" ? rowOf(overlay.table, host.id) : null;
  if (overlay !== undefined && row !== null) return { link: overlay.link, ip: row.address };
  for (const link of host.links.filter(({ name }) => !left.has(name))) {
    const { type, name } = link;
    if (ownerOfLink(link) === null || type.kind !== "vxlan" || name !== (overlay?.link ?? name)) continue;
    if (type.local !== null && type.lower !== null) return { link: type.lower, ip: type.local };
  }
  const [way] = host.routes.filter(
    ({ destination, gateway, link }) =>
      gateway !== null && isRoutedByCni(destination, owners) && !(link !== null && left.has(link)),
  );
  const first = host.addresses.find(({ link, scope }) => link === way?.link && scope === "global");
  return first === undefined ? null : { link: first.link, ip: first.ip };
}
