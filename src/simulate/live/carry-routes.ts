import {
  differingRoutes,
  followsNextHop,
  fromText,
  groupBy,
  type Host,
  isSameWay,
  networkOf,
  type Operation,
  type Route,
  routesMissingFrom,
} from "#model/index.js";
import { contains, formatPrefix, samePrefix } from "#model/ip/index.js";
import { isSet } from "./lacking.js";

/**
 * Makes each route that replaces a live one keep the attributes that were not in the old files `was`: `initcwnd` and similar, `src`,
 * `onlink`. Attributes that a DHCP client set on the `leased` routes are not kept.
 */
export function keepRouteAttributes(host: Host, live: Host, was: Host, leased: readonly Route[]): Host {
  const [old, now] = differingRoutes(live.routes, host.routes);
  const gone = groupBy(routesMissingFrom(now, old), purposeOf);
  const stated = groupBy(gone.size === 0 ? [] : was.routes, purposeOf);
  const kept = new Map(
    routesMissingFrom(old, now).flatMap((route) => {
      const replaced = findReplaced(route, gone.get(purposeOf(route)) ?? []);
      if (replaced === undefined || leased.some((one) => isSameWay(one, replaced))) return [];
      const inFiles = stated.get(purposeOf(route))?.find((one) => isSameWay(one, replaced)) ?? replaced;
      return [[route, inherit(route, { replaced, inFiles, host })] as const];
    }),
  );
  return kept.size === 0 ? host : { ...host, routes: host.routes.map((route) => kept.get(route) ?? route) };
}

function purposeOf(route: Route): string {
  return `${route.table} ${route.type} ${isSet(route) ? formatPrefix(route.destination) : "connected"}${fromText(route)}`;
}

/** A connected route follows its address to another interface or to another network. Any other route keeps its destination. */
function findReplaced(route: Route, gone: readonly Route[]): Route | undefined {
  if (isSet(route)) return gone.find(({ metric }) => metric === route.metric) ?? gone[0];
  return (
    gone.find(({ destination }) => samePrefix(destination, route.destination)) ??
    gone.find(({ link }) => link === route.link)
  );
}

interface Inheritance {
  readonly replaced: Route;
  readonly inFiles: Route;
  readonly host: Host;
}

function inherit(route: Route, { replaced, inFiles, host }: Inheritance): Route {
  const { options, preferredSource, isOnlink } = replaced;
  // A route that has left an interface cannot use that interface's address as its source.
  const isUsable = host.addresses.some(
    ({ ip, link }) => ip === preferredSource && (link === route.link || link !== replaced.link),
  );
  const keepsSource = isUsable && inFiles.preferredSource === null && route.preferredSource === null;
  return {
    ...route,
    ...(options && { options }),
    ...(keepsSource && { preferredSource }),
    ...(isOnlink && !inFiles.isOnlink && route.gateway !== null && { isOnlink }),
  };
}

/** An address that moves to another interface keeps a live broadcast address that is not in the files. */
export function withLiveBroadcast(operation: Operation, live: Host, was: Host): Operation {
  if (operation.kind !== "address-add") return operation;
  const { address } = operation;
  const [held, stated] = [live, was].map(({ addresses }) =>
    addresses.find(({ ip, length }) => ip === address.ip && length === address.length),
  );
  const isKept = held?.broadcast && stated?.broadcast === address.broadcast;
  return isKept ? { ...operation, address: { ...address, broadcast: held.broadcast } } : operation;
}

/** A routing daemon or Calico looks up the interface of each next hop, so its routes follow a subnet to the interface that has it in `changed`. */
export function followNextHops(host: Host, changed: Host): Host {
  const followHop = <Hop extends Pick<Route, "gateway" | "link">>(hop: Hop): Hop => {
    const near = changed.addresses.filter(
      (own) => hop.gateway !== null && contains(networkOf(own), hop.gateway),
    );
    const [first] = near;
    return first === undefined || near.some(({ link }) => link === hop.link)
      ? hop
      : { ...hop, link: first.link };
  };
  const routes = host.routes.map((route) => {
    const hops = route.nextHops ?? [route];
    if (!followsNextHop(route) || hops.every((hop) => followHop(hop) === hop)) return route;
    return { ...followHop(route), ...(route.nextHops && { nextHops: route.nextHops.map(followHop) }) };
  });
  return routes.every((route, at) => route === host.routes[at]) ? host : { ...host, routes };
}
