import { IPV6, type Ip, isLinkLocalIp, isUnicastIp } from "#model/ip/index.js";
import { MAIN_TABLE, type Route } from "../host.js";
import type { LinkName } from "../identifiers.js";
import type { Link } from "../link.js";
import type { RouteKey } from "../operation.js";
import { err, ok, type Result } from "../result.js";
import { defaultRouteScope } from "../route-text.js";
import { linkSysctl } from "../sysctl.js";
import { type Draft, findLink, vrfTableIn } from "./draft.js";
import { isDiscard, lookUp, lookUpTable } from "./fib-lookup.js";
import { refuse, refuse6 } from "./messages.js";
import type { Refusal } from "./refusal.js";
import { placeRoute, routesTo } from "./route-rows.js";
import { removeRow, setRow } from "./rows.js";

/** `ip -6 route add`, `append` or `replace` (net/ipv6/ip6_fib.c, fib6_add_rt2node). */
export function insertRoute6(draft: Draft, given: Route, mode: "add" | "append" | "replace"): Refusal | null {
  const checked = checkRoute(draft, given);
  if (!checked.ok) return checked.error;
  const scope = defaultRouteScope(given.type, given.gateway !== null);
  const route = { ...checked.value, scope, metric: given.metric || IPV6.defaultMetric };
  const twins = routesTo(draft, route).filter(({ metric }) => metric === route.metric);
  const first = twins.find((twin) => isBalanced(twin) === isBalanced(route)) ?? twins[0];
  if (first !== undefined && mode === "replace") {
    for (const twin of siblingsOf(first, twins)) removeRow(draft.routes, twin);
    setRow(draft.routes, draft.routes.list.indexOf(first), route);
    return null;
  }
  const isInTheWay = ({ link, gateway }: Route): boolean =>
    mode === "add" || (link === route.link && gateway === route.gateway);
  if (twins.some(isInTheWay)) return refuse.routeExists();
  placeRoute(draft, route);
  return null;
}

/** Whether an IPv6 route shares traffic with others of its prefix and metric; include/net/ip6_route.h, rt6_qualify_for_ecmp. */
export function isBalanced({ gateway, protocol }: Route): boolean {
  return gateway !== null && protocol !== "ra";
}

function siblingsOf(route: Route, routes: readonly Route[]): readonly Route[] {
  if (!isBalanced(route)) return [];
  return routes.filter((other) => other !== route && other.metric === route.metric && isBalanced(other));
}

/** `ip -6 route del` ignores the type, and without a gateway removes all next hops (net/ipv6/route.c, ip6_route_del). */
export function deleteRoute6(draft: Draft, key: RouteKey): Refusal | null {
  if (key.link !== null && findLink(draft, key.link) === null) return refuse.noSuchLink(key.link);
  const routes = routesTo(draft, key);
  const found = routes.find(
    ({ metric, link, gateway }) =>
      (key.metric || metric) === metric &&
      (key.link ?? link) === link &&
      (key.gateway ?? gateway) === gateway,
  );
  if (found === undefined) return refuse.noSuchRoute();
  for (const route of [found, ...(key.gateway === null ? siblingsOf(found, routes) : [])])
    removeRow(draft.routes, route);
  return null;
}

/** Whether `disable_ipv6` is set on a link. */
export function isDisabled(draft: Draft, { name }: Link): boolean {
  return linkSysctl(draft.sysctls, name, "disable_ipv6") !== 0;
}

/** Whether a route over this link may name the address as `src`. */
export function isOwnSource(draft: Draft, source: Ip, by: LinkName | null): boolean {
  return draft.addresses.list.some(
    ({ ip, dad, link }) => ip === source && dad === undefined && (!isLinkLocalIp(ip) || link === by),
  );
}

/** fib6_nh_init. Returns the route with its link. */
function checkRoute(draft: Draft, given: Route): Result<Route, Refusal> {
  const refusal = refuseNamedLink(draft, given);
  if (refusal !== null) return err(refusal);
  if (isDiscard(given.type)) return ok({ ...given, link: null, gateway: null });
  const hop = given.gateway === null ? ok(given) : checkGateway(draft, given, given.gateway);
  const unfit = hop.ok ? refuseHop(draft, hop.value) : null;
  return unfit === null ? hop : err(unfit);
}

function refuseNamedLink(draft: Draft, { link: name, isOnlink }: Route): Refusal | null {
  if (name === null) return isOnlink ? refuse.onlinkWithoutLink() : null;
  const link = findLink(draft, name);
  if (link === null) return refuse.noSuchLink(name);
  if (link.mtu < IPV6.minMtu) return refuse.noLink();
  return isOnlink && !link.isUp ? refuse.onlinkLinkIsDown() : null;
}

function refuseHop(draft: Draft, { link: name, gateway, preferredSource }: Route): Refusal | null {
  const link = findLink(draft, name);
  if (link === null) return gateway === null ? refuse.noLink() : refuse6.gatewayWithoutLink();
  if (gateway !== null && link.type.kind === "loopback") return refuse6.gatewayOnLoopback();
  if (isDisabled(draft, link)) return refuse6.routeLinkIsDisabled();
  if (!link.isUp) return refuse.onlinkLinkIsDown();
  return preferredSource === null || isOwnSource(draft, preferredSource, name)
    ? null
    : refuse6.sourceNotOwn();
}

/** ip6_validate_gw: a link-local gateway needs no route. */
function checkGateway(draft: Draft, route: Route, gateway: Ip): Result<Route, Refusal> {
  const isLinkLocal = isLinkLocalIp(gateway);
  const isOwn = draft.addresses.list.some(
    ({ ip, link }) => ip === gateway && (!isLinkLocal || link === route.link),
  );
  if (isOwn && route.link !== null) return err(refuse6.gatewayIsOwn());
  if (isLinkLocal) return ok(route);
  if (!isUnicastIp(gateway)) return err(refuse6.gatewayNotUnicast());
  if (route.isOnlink) return isElsewhere(draft, route, gateway) ? err(refuse6.gatewayElsewhere()) : ok(route);
  const found = findGateway6(draft, route, gateway);
  if (!isDirect(found)) return err(refuse6.gatewayNotOnLink());
  return isOwn ? err(refuse6.gatewayIsOwn()) : ok({ ...route, link: found.link });
}

/** ip6_route_check_nh_onlink of Linux 6.1. Linux 7 accepts such a route, but a plan has to work on both. */
function isElsewhere(draft: Draft, { link }: Route, address: Ip): boolean {
  const table = vrfTableIn(draft, findLink(draft, link)) ?? MAIN_TABLE;
  const [any, own] = [null, link].map((by) => lookUpTable(draft, table, { address, scope: 0, link: by }));
  if (!any || any === "error" || any.destination.length === 0 || any.link === link) return false;
  return (
    !own || own === "error" || own.destination.length < any.destination.length || own.metric > any.metric
  );
}

/** The route to a gateway, first in the route's own table. Unlike in IPv4, routes with a gateway are not skipped; ip6_route_check_nh. */
export function findGateway6(draft: Draft, route: Route, address: Ip): Route | "error" | null {
  const query = { address, scope: 0, link: route.link };
  const own = route.link === null ? null : lookUpTable(draft, route.table, query);
  return isDirect(own) ? own : lookUp(draft, query);
}

function isDirect(found: Route | "error" | null): found is Route {
  return found !== null && found !== "error" && found.gateway === null;
}
