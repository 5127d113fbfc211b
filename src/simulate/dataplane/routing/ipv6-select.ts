import { grouped, isBalanced, linkSysctl, type Route, readSysctl } from "#model/index.js";
import { contains, type Ip } from "#model/ip/index.js";
import type { CompiledHost, CompiledLink } from "./compiled-host.js";

/** What decides among the IPv6 routes of one prefix. */
interface Wanted {
  readonly outgoing: CompiledLink | null;
  readonly preferred: CompiledLink | null;
  readonly avoidsFailed: boolean;
}

/**
 * The routes of one prefix that fit a source, as the lists that the kernel tries in turn: the longest `from` first. If there are routes
 * with `from` and none fits, they hide those without. That holds neither for default routes nor on the way back from a longer prefix;
 * net/ipv6/ip6_fib.c, fib6_node_lookup_1, and route.c, fib6_backtrack.
 */
export function listBySource(
  routes: readonly Route[],
  source: Ip,
  isOnWayBack: boolean,
): readonly (readonly Route[])[] {
  if (routes.every(({ from }) => from === undefined)) return [routes];
  const lengthOf = ({ from }: Route): number => from?.length ?? 0;
  const fitting = routes.filter(({ from }) => from === undefined || contains(from, source));
  if (!isOnWayBack && fitting.every(({ from, destination }) => from === undefined && destination.length > 0))
    return [];
  return grouped(
    fitting.sort((a, b) => lengthOf(b) - lengthOf(a)),
    lengthOf,
  );
}

/**
 * The routes of one prefix that a packet may take; net/ipv6/route.c, rt6_select and fib6_select_path. If none with the lowest metric is
 * usable, the others compete regardless of theirs. Advertised routers that tie are all possible: their order is that of their arrival.
 */
export function selectIpv6Routes(
  host: CompiledHost,
  routes: readonly Route[],
  wanted: Wanted,
): readonly Route[] {
  const usable = routes.filter((route) => !route.isDead && isUsable(host, route, wanted));
  if (usable.length < 2) return usable;
  const lowest = usable.filter(({ metric }) => metric === routes[0]?.metric);
  const score = (route: Route): number =>
    2 * preferenceOf(route) + Number(route.link === wanted.preferred?.name);
  const best = (lowest.length > 0 ? lowest : usable).reduce((one, other) =>
    score(other) > score(one) ? other : one,
  );
  // The order in which links have joined an anycast address is not known.
  if (best.type === "anycast" && best.link !== wanted.preferred?.name) return usable;
  if (best.gateway === null) return [best];
  return usable.filter(
    (route) =>
      route.metric === best.metric &&
      route.gateway !== null &&
      isBalanced(route) === isBalanced(best) &&
      (isBalanced(best) || preferenceOf(route) === preferenceOf(best)),
  );
}

function isUsable(
  { host, linkByName }: CompiledHost,
  { link, gateway, type }: Route,
  wanted: Wanted,
): boolean {
  if (wanted.outgoing !== null && link !== wanted.outgoing.name) return false;
  if (link === null || type !== "unicast") return true;
  const isLinkDown = linkByName.get(link)?.link.hasCarrier === false;
  if (isLinkDown && linkSysctl(host.sysctls, link, "ignore_routes_with_linkdown") !== 0) return false;
  return !(
    wanted.avoidsFailed &&
    host.neighbours.some((entry) => entry.state === "failed" && entry.ip === gateway && entry.link === link)
  );
}

/** RFC 4191, 2.1. */
function preferenceOf({ options: { pref } = {} }: Route): number {
  return Number(pref === "high") - Number(pref === "low");
}

/** Whether the host may pass over a router that has not answered. One that forwards never does; ip6_pol_route. */
export function avoidsFailedRouters({ host }: CompiledHost): boolean {
  return (
    host.neighbours.some(({ state }) => state === "failed") &&
    readSysctl(host.sysctls, "conf.all.forwarding") === 0
  );
}
