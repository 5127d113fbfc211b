import {
  type Flow,
  type Host,
  type HostId,
  isDefaultRoute,
  isDevice,
  networkOf,
  roleOf,
  type Snapshot,
} from "#model/index.js";
import { contains, type Ip } from "#model/ip/index.js";
import type { FlowRating } from "#plan/search/index.js";
import type { ChangeToRate } from "./change-to-rate.js";
import { ownAddresses } from "./moving-hosts.js";

/** A former default gateway through which no host routes any more, with the hosts that have left its subnets for another router's. */
interface RetiredRouter {
  readonly router: HostId;
  readonly hosts: readonly HostId[];
}

interface Ends extends Pick<ChangeToRate, "clusters" | "operator"> {
  readonly before: Pick<Snapshot, "hosts">;
  readonly after: Pick<Snapshot, "hosts">;
}

/**
 * For a flow between a retired router and a host that has left it, finds that router; otherwise null. The comparison of packets names the
 * loss of such a flow, which stops a plan only if it is in use.
 */
export function findRetiredFlows(ends: Ends): (flow: Pick<Flow, "from" | "to">) => HostId | null {
  const routers = new Map(
    findRetiredRouters(ends).flatMap(({ router, hosts }) =>
      hosts
        .flatMap((host) => [...listPairs(ends, host, router), ...listPairs(ends, router, host)])
        .map((pair) => [pair, router] as const),
    ),
  );
  return ({ from, to }) => (routers.size === 0 ? null : (routers.get(`${from} ${to}`) ?? null));
}

/** Such a flow need not work, unless it does afterwards, or an invariant or a quorum requires it. */
export function exemptRetired(rating: FlowRating): FlowRating {
  const isKept = rating.worksAfter || rating.stated !== null || rating.isOfQuorum === true;
  return isKept ? rating : { ...rating, stated: "free" };
}

/**
 * Finds the routers that a change leaves behind, in the family of its two networks. The new gateway must be a known host, so that a
 * typo retires nothing. A node of a cluster is more than a router, and the operator must still be able to log in.
 */
function findRetiredRouters({ before, after, clusters, operator }: Ends): readonly RetiredRouter[] {
  const [old, next] = [listGateways(before), listGateways(after)];
  const unused = new Set([...old].filter((ip) => !next.has(ip)));
  if (unused.size === 0) return [];
  const owned = new Set([...after.hosts.values()].flatMap(({ addresses }) => addresses.map(({ ip }) => ip)));
  const hasGateway = ({ routes }: Host): boolean =>
    routes.some((route) => isDefaultRoute(route) && route.gateway !== null && owned.has(route.gateway));
  return [...before.hosts.values()].flatMap((start) => {
    const end = after.hosts.get(start.id);
    if (end === undefined || !start.addresses.some(({ ip }) => unused.has(ip))) return [];
    const isNeeded = start.id === operator || clusters.some((cluster) => roleOf(cluster, start.id) !== null);
    if (isNeeded || end.addresses.some(({ ip }) => next.has(ip))) return [];
    const leavers = [...before.hosts.values()].filter((host) => {
      const target = after.hosts.get(host.id) ?? host;
      const logsIn = host.id === operator && !isDevice(start);
      return !logsIn && areNeighbours(host, start) && !areNeighbours(target, end) && hasGateway(target);
    });
    const wasDefault = leavers.some(({ routes }) =>
      routes.some((route) => isDefaultRoute(route) && start.addresses.some(({ ip }) => ip === route.gateway)),
    );
    return wasDefault ? { router: start.id, hosts: leavers.map(({ id }) => id) } : [];
  });
}

function listPairs({ before, after }: Ends, from: HostId, to: HostId): readonly string[] {
  return [before, after].flatMap(
    ({ hosts }) => hosts.get(to)?.addresses.map(({ ip }) => `${from} ${ip}`) ?? [],
  );
}

function listGateways({ hosts }: Ends["before"]): ReadonlySet<Ip> {
  return new Set([...hosts.values()].flatMap(({ routes }) => routes.flatMap(({ gateway }) => gateway ?? [])));
}

function areNeighbours(host: Host, router: Host): boolean {
  const theirs = ownAddresses(router);
  return ownAddresses(host).some((own) => theirs.some(({ ip }) => contains(networkOf(own), ip)));
}
