import {
  type Cluster,
  claimPodRoutes,
  compareRoutes,
  distinctBy,
  groupBy,
  type Host,
  mapHosts,
  operation,
  type Route,
  type Snapshot,
  tellOwners,
} from "#model/index.js";
import { covers, type Prefix, prefixKey } from "#model/ip/index.js";

/** Gives each host the routes to pods that its files state in `other`. Hosts without such routes are unchanged. */
export function sharePodRoutes(snapshot: Snapshot, other: Snapshot): Snapshot {
  return mapHosts(snapshot, (host) => {
    const owners = other.hosts.get(host.id)?.owners;
    if (owners?.statedPodRoutes === undefined) return host;
    const { statedPodRoutes, ...rest } = owners;
    return claimPodRoutes({ owners: rest, ...host }, statedPodRoutes);
  });
}

/**
 * The pod subnets that static routes lead to, on nodes that have no route there themselves: files do not show the pods' bridge. Returns
 * a function that makes these subnets end on their nodes, so that a proof sees whether traffic for pods arrives.
 */
export function findPodEnds(start: Snapshot, clusters: readonly Cluster[]): (end: Snapshot) => Snapshot {
  const told = tellOwners(start, clusters);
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
  return (end) =>
    mapHosts(end, (host) => {
      const added = ends.get(host.id) ?? [];
      return added.length === 0 ? host : { ...host, routes: [...host.routes, ...added].sort(compareRoutes) };
    });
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
