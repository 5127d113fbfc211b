import { compareIps, samePrefix } from "#model/ip/index.js";
import type { Route } from "./host.js";
import { firstPlace } from "./lists.js";
import { memoizedSlot } from "./memoized.js";
import { optionsKey } from "./route-options.js";

/**
 * The order of `ip route show table all`: by table, address, longest prefix first, then `from` and metric (net/ipv4/fib_trie.c keeps the
 * aliases of one key by suffix length and priority). Routes that compare equal stay in their order of insertion.
 */
export function compareRoutes(a: Route, b: Route): number {
  return (
    a.table - b.table ||
    compareIps(a.destination.address, b.destination.address) ||
    b.destination.length - a.destination.length ||
    (a.from === b.from ? 0 : compareSources(a, b)) ||
    a.metric - b.metric
  );
}

const knownOrder = memoizedSlot<readonly Route[], boolean>();

/** Whether a list is in that order. It is checked once, so it must not change later. */
export function areRoutesOrdered(routes: readonly Route[]): boolean {
  const isOrdered = knownOrder(routes);
  isOrdered.value ??= routes.every(
    (route, place) => place === 0 || compareRoutes(routes[place - 1] ?? route, route) <= 0,
  );
  return isOrdered.value;
}

/** Saves that check for a list that the kernel model has kept in order. */
export function noteRoutesOrdered(routes: readonly Route[]): void {
  knownOrder(routes).value = true;
}

function compareSources({ from: a }: Route, { from: b }: Route): number {
  return (b?.length ?? 0) - (a?.length ?? 0) || (a && b ? compareIps(a.address, b.address) : 0);
}

/** Whether the two are in the same kernel list: same table, prefix and `from`. */
export function isSameDestination(
  a: Pick<Route, "table" | "destination" | "from">,
  b: Pick<Route, "table" | "destination" | "from">,
): boolean {
  return (
    a.table === b.table &&
    samePrefix(a.destination, b.destination) &&
    (a.from && b.from ? samePrefix(a.from, b.from) : a.from === b.from)
  );
}

/** The routes of a list that have the same table and destination as this one. */
export function routesBeside(routes: readonly Route[], route: Route): readonly Route[] {
  const isNear = (other: Route | undefined): boolean =>
    other !== undefined && isSameDestination(other, route);
  if (!areRoutesOrdered(routes)) return routes.filter(isNear);
  const start = firstPlace(routes, (other) => isNear(other) || compareRoutes(other, route) > 0);
  let end = start;
  while (isNear(routes[end])) end += 1;
  return routes.slice(start, end);
}

/** Whether the two are the same route in all that the kernel compares (fib_find_info and nh_comp in net/ipv4/fib_semantics.c). */
export function isSameRoute(a: Route, b: Route): boolean {
  return (
    isSameDestination(a, b) &&
    a.type === b.type &&
    a.metric === b.metric &&
    a.gateway === b.gateway &&
    a.link === b.link &&
    a.scope === b.scope &&
    a.preferredSource === b.preferredSource &&
    a.isOnlink === b.isOnlink &&
    a.protocol === b.protocol &&
    optionsKey(a) === optionsKey(b)
  );
}
