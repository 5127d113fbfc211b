import type { Host, Route } from "../host.js";
import { memoizedSlot } from "../memoized.js";
import { isSameDestination } from "../route-order.js";

/** One route was added, removed, or replaced by another to the same destination. */
interface RouteChange {
  readonly removed: readonly Route[];
  readonly added: readonly Route[];
  /** The added route, or else the removed one. */
  readonly route: Route;
}

/**
 * How two lists differ if they share all other routes, as the stages around a route command do; otherwise null. With it, a pass over
 * the stages of 1,000 such commands reads each route once.
 */
export function soleRouteChange(before: readonly Route[], after: readonly Route[]): RouteChange | null {
  const growth = after.length - before.length;
  if (before === after || Math.abs(growth) > 1) return null;
  const place = recallPlace(before, after) ?? recallPlace(after, before) ?? findPlace(before, after);
  if (place === null) return null;
  const removed = growth > 0 ? [] : before.slice(place, place + 1);
  const added = growth < 0 ? [] : after.slice(place, place + 1);
  const route = added[0] ?? removed[0];
  return route && isSameDestination(route, removed[0] ?? route) ? { removed, added, route } : null;
}

/** A plan passes over its stages some twenty times, forward and backward. */
const lastCompared = memoizedSlot<
  readonly Route[],
  { readonly after: readonly Route[]; readonly place: number }
>();

/** Shorter lists are compared faster than they are remembered. */
const MANY = 64;

function recallPlace(before: readonly Route[], after: readonly Route[]): number | null {
  if (before.length < MANY) return null;
  const known = lastCompared(before).value;
  return known?.after === after ? known.place : null;
}

/** The only place at which two lists differ; null if there are none or several. */
function findPlace(before: readonly Route[], after: readonly Route[]): number | null {
  const growth = after.length - before.length;
  const shared = Math.min(before.length, after.length);
  let place = 0;
  while (place < shared && before[place] === after[place]) place += 1;
  if (place === shared && growth === 0) return null;
  for (let at = growth > 0 ? place : place + 1; at < before.length; at += 1)
    if (before[at] !== after[at + growth]) return null;
  if (shared >= MANY) lastCompared(before).value = { after, place };
  return place;
}

/** The routes that any of these stages has, in the order in which they first appear. */
export function distinctRoutes(stages: readonly Pick<Host, "routes">[]): ReadonlySet<Route> {
  const found = new Set<Route>();
  stages.forEach((stage, at) => {
    for (const route of routesSince(stages[at - 1], stage)) found.add(route);
  });
  return found;
}

/** Routes of a stage that include all those which the previous stage lacks. */
export function routesSince(
  last: Pick<Host, "routes"> | null | undefined,
  { routes }: Pick<Host, "routes">,
): readonly Route[] {
  if (!last) return routes;
  return last.routes === routes ? [] : (soleRouteChange(last.routes, routes)?.added ?? routes);
}
