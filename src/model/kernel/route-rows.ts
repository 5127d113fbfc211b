import { compareIps, familyOf, type Ip, networkPart } from "#model/ip/index.js";
import type { Route } from "../host.js";
import { firstPlace } from "../lists.js";
import { compareRoutes, isSameDestination } from "../route-order.js";
import type { Draft } from "./draft.js";
import { canHalve, insertRow } from "./rows.js";

/** The routes of one table and prefix, in their order. */
export function routesTo(
  { routes }: Draft,
  key: Pick<Route, "table" | "destination" | "from">,
): readonly Route[] {
  const near = canHalve(routes, compareRoutes)
    ? startingAt(routes.list, key.table, key.destination.address)
    : routes.list;
  return near.filter((route) => isSameDestination(route, key));
}

/** A superset of the routes in these tables that contain the address, in groups with the longest prefixes first. Those of one prefix are in order. */
export function* routesAround(
  { routes }: Draft,
  tables: readonly number[],
  address: Ip,
): Generator<readonly Route[]> {
  if (!canHalve(routes, compareRoutes)) return yield routes.list;
  let last: Ip | null = null;
  for (let length: number = familyOf(address).bits; length >= 0; length -= 1) {
    const network = networkPart(address, length);
    if (network === last) continue;
    last = network;
    const found: Route[] = [];
    for (const table of tables)
      for (const route of startingAt(routes.list, table, network)) found.push(route);
    if (found.length > 0) yield found;
  }
}

function startingAt(routes: readonly Route[], table: number, address: Ip): readonly Route[] {
  const distance = (route: Route | undefined): number =>
    route === undefined ? 1 : route.table - table || compareIps(route.destination.address, address);
  const start = firstPlace(routes, (route) => distance(route) >= 0);
  let end = start;
  while (distance(routes[end]) === 0) end += 1;
  return routes.slice(start, end);
}

/** Inserts a route after all that sort before it or compare equal. */
export function placeRoute({ routes }: Draft, route: Route): void {
  const isBehind = (other: Route): boolean => compareRoutes(other, route) > 0;
  const place = canHalve(routes, compareRoutes)
    ? firstPlace(routes.list, isBehind)
    : routes.list.findIndex(isBehind);
  insertRow(routes, place < 0 ? routes.list.length : place, route);
}
