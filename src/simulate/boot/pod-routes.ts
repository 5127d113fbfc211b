import {
  type Cluster,
  claimPodRoutes,
  clustersIn,
  compareRoutes,
  distinctBy,
  groupBy,
  type Host,
  type HostOwners,
  mapHosts,
  operation,
  type Route,
  type Snapshot,
  snapshotIn,
  tellOwners,
  viewOf,
  withView,
} from "#model/index.js";
import { covers, FAMILIES, type Family, type Prefix, prefixKey } from "#model/ip/index.js";

/** Gives each host the routes to pods that its files state in `other`. Hosts without such routes are unchanged. */
export function sharePodRoutes(snapshot: Snapshot, other: Snapshot): Snapshot {
  return mapHosts(snapshot, (host) => {
    const owners = other.hosts.get(host.id)?.owners;
    if (owners === undefined || !(owners.statedPodRoutes ?? owners.ipv6?.statedPodRoutes)) return host;
    const unclaimed = { ...withoutClaims(owners), ...(owners.ipv6 && { ipv6: withoutClaims(owners.ipv6) }) };
    const stated = [owners, owners.ipv6].flatMap((each) => each?.statedPodRoutes ?? []);
    return claimPodRoutes({ owners: unclaimed, ...host }, stated);
  });
}

function withoutClaims<T extends Pick<HostOwners, "statedPodRoutes">>({
  statedPodRoutes: _,
  ...rest
}: T): Omit<T, "statedPodRoutes"> {
  return rest;
}

/**
 * The pod subnets that static routes lead to, on nodes that have no route there themselves: files do not show the pods' bridge. Returns
 * a function that makes these subnets end on their nodes, so that a proof sees whether traffic for pods arrives.
 */
export function findPodEnds(start: Snapshot, clusters: readonly Cluster[]): (end: Snapshot) => Snapshot {
  const told = tellOwners(start, clusters);
  const adders = FAMILIES.flatMap((family) => {
    const own = clustersIn(clusters, family);
    return own.length === 0 ? [] : findEndsIn(snapshotIn(told, family), own, family);
  });
  return (end) => mapHosts(end, (host) => adders.reduce((whole, add) => add(whole), host));
}

function findEndsIn(told: Snapshot, clusters: readonly Cluster[], family: Family): (host: Host) => Host {
  const hosts = [...told.hosts.values()];
  const byGateway = groupBy(
    hosts.flatMap((host) => findStaticRoutes(host, clusters)),
    ({ gateway }) => gateway,
  );
  const subnetsOf = ({ addresses, routes, owners }: Host): readonly Prefix[] => {
    const isOfPods = (network: Prefix): boolean =>
      owners?.podNetworks.some((pods) => covers(pods, network)) === true;
    const led = addresses.flatMap(({ ip }) => byGateway.get(ip) ?? []).map(({ destination }) => destination);
    return distinctBy(led.filter(isOfPods), prefixKey).filter(
      (subnet) => !routes.some(({ destination }) => covers(subnet, destination)),
    );
  };
  const ends = new Map(hosts.map((host) => [host.id, host.overlay ? [] : subnetsOf(host).map(endOf)]));
  return (host) => {
    const added = ends.get(host.id) ?? [];
    if (added.length === 0) return host;
    const view = viewOf(host, family);
    return withView(host, { ...view, routes: [...view.routes, ...added].sort(compareRoutes) });
  };
}

/** No CNI runs on a host outside the clusters, such as a router. */
function findStaticRoutes({ routes, owners }: Host, clusters: readonly Cluster[]): readonly Route[] {
  if (owners?.podNetworks.length === 0)
    return routes.filter(({ destination }) => clusters.some(({ podCidr }) => covers(podCidr, destination)));
  const stated = new Set(owners?.statedPodRoutes?.map(prefixKey));
  return routes.filter(({ destination }) => stated.has(prefixKey(destination)));
}

/** It counts as the CNI's, so no command touches it, and any real route has a better metric. */
function endOf(destination: Prefix): Route {
  return operation.route({ type: "blackhole", destination, metric: 2 ** 31 - 1 });
}
