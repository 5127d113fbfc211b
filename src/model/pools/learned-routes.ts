import { FAMILIES, familyOf, type Ip, type Prefix } from "#model/ip/index.js";
import { roleOf } from "../cluster-role.js";
import { changeViews, viewOf } from "../family-view.js";
import type { Cluster } from "../fleet.js";
import type { Host, Route } from "../host.js";
import type { HostId } from "../identifiers.js";
import { groupBy } from "../maps.js";
import { ownerOfAddress, ownerOfRoute } from "../owners/owner.js";
import { hidesOnlyRoutes } from "../unread.js";

/** A node's session with a router's routing daemon, where the node gets another address. */
export interface MovedSession {
  readonly router: HostId;
  readonly node: HostId;
  readonly oldIp: Ip;
  readonly newIp: Ip;
  /** What the router has learned through it. `isOnly`: from no other neighbour. */
  readonly learned: readonly { readonly destination: Prefix; readonly isOnly: boolean }[];
}

type Hosts = ReadonlyMap<HostId, Host>;

/** The sessions through which hosts outside the clusters have learned routes, and whose node moves between these states. */
export function listMovedSessions(
  before: Hosts,
  after: Hosts,
  clusters: readonly Cluster[],
): readonly MovedSession[] {
  const isNode = ({ id }: Host): boolean => clusters.some((cluster) => roleOf(cluster, id) !== null);
  const hosts = [...before.values()];
  const routers = hosts
    .filter((host) => !isNode(host))
    .map((host) => ({ router: host.id, byHop: groupBy(listLearned(host), ({ hop }) => hop) }))
    .filter(({ byHop }) => byHop.size > 0);
  if (routers.length === 0) return [];
  const moves = hosts.filter(isNode).flatMap((node) => listMoves(node, after.get(node.id) ?? node));
  return routers.flatMap(({ router, byHop }) =>
    moves.flatMap((move) => {
      const learned = byHop.get(move.oldIp)?.map(({ destination, isOnly }) => ({ destination, isOnly }));
      return learned === undefined ? [] : { router, ...move, learned };
    }),
  );
}

/** The neighbours from which a host's routing daemon has learned routes. */
export function listLearnedHops(host: Host): readonly Ip[] {
  return listLearned(host).map(({ hop }) => hop);
}

/** Whether a host's files or routes show a routing daemon. */
export function runsRoutingDaemon(host: Host): boolean {
  return host.unmodelled.some(hidesOnlyRoutes) || listLearned(host).length > 0;
}

function listLearned(host: Host) {
  return FAMILIES.flatMap((family) => viewOf(host, family).routes)
    .filter((route) => isLearned(route, host))
    .flatMap((route) => {
      const hops = (route.nextHops ?? [route]).flatMap(({ gateway }) => gateway ?? []);
      return hops.map((hop) => ({ hop, destination: route.destination, isOnly: hops.length === 1 }));
    });
}

function isLearned(route: Route, host: Host): boolean {
  return ownerOfRoute(route, host) === "routing daemon";
}

/** An address has a successor if its host gains just one in that family, or just one on that interface. */
function listMoves(old: Host, next: Host): readonly Pick<MovedSession, "node" | "oldIp" | "newIp">[] {
  const listOnlyOn = (one: Host, other: Host) =>
    FAMILIES.flatMap((family) =>
      viewOf(one, family).addresses.filter(
        (address) =>
          address.scope === "global" &&
          ownerOfAddress(address, one) === null &&
          !viewOf(other, family).addresses.some(({ ip }) => ip === address.ip),
      ),
    );
  const gained = listOnlyOn(next, old);
  return listOnlyOn(old, next).flatMap(({ ip, link }) => {
    const alike = gained.filter((each) => familyOf(each.ip) === familyOf(ip));
    const [heir] =
      [alike, alike.filter((each) => each.link === link)].find(({ length }) => length === 1) ?? [];
    return heir === undefined ? [] : { node: old.id, oldIp: ip, newIp: heir.ip };
  });
}

/** The hosts of a target, once the routers have learned their routes from the nodes' new addresses. */
export function followSessions(before: Hosts, after: Hosts, clusters: readonly Cluster[]): Hosts {
  const byRouter = groupBy(listMovedSessions(before, after, clusters), ({ router }) => router);
  if (byRouter.size === 0) return after;
  const follow = (view: Host, sessions: readonly MovedSession[]): Host => {
    const move = <Hop extends Pick<Route, "gateway">>(hop: Hop): Hop => ({
      ...hop,
      gateway: sessions.find(({ oldIp }) => oldIp === hop.gateway)?.newIp ?? hop.gateway,
    });
    const routes = view.routes.map((route) =>
      isLearned(route, view)
        ? { ...move(route), ...(route.nextHops && { nextHops: route.nextHops.map(move) }) }
        : route,
    );
    return { ...view, routes };
  };
  return new Map(
    [...after].map(([id, host]) => {
      const sessions = byRouter.get(id);
      return [id, sessions === undefined ? host : changeViews(host, (view) => follow(view, sessions))];
    }),
  );
}
