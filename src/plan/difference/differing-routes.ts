import { compareRoutes, type Host, type NextHop, type Route } from "#model/index.js";

/**
 * Two lists of routes without the slots (table, prefix and metric) in which both hold the same routes in the same order: what is said of
 * their difference is the same, and a table of 250,000 routes needs no key for each. Lists that are not in the kernel's order stay whole.
 */
export function differingRoutes(
  have: readonly Route[],
  want: readonly Route[],
): readonly [readonly Route[], readonly Route[]] {
  if (have === want) return [[], []];
  if (!isOrdered(have) || !isOrdered(want)) return [have, want];
  const [left, right]: [Route[], Route[]] = [[], []];
  let [from, to] = [0, 0];
  for (let slot = firstOf(have[0], want[0]); slot !== undefined; slot = firstOf(have[from], want[to])) {
    const own = slotAt(have, from, slot);
    const other = slotAt(want, to, slot);
    from += own.length;
    to += other.length;
    if (own.length === other.length && own.every((route, place) => isAlike(route, other[place]))) continue;
    for (const route of own) left.push(route);
    for (const route of other) right.push(route);
  }
  return [left, right];
}

/** What decides which routes a command has to bring or take. */
export type Routed = Pick<Host, "addresses" | "routes">;

/** The same of two hosts. */
export function withDifferingRoutes(state: Routed, after: Routed): readonly [Routed, Routed] {
  const [held, wanted] = differingRoutes(state.routes, after.routes);
  return [
    { addresses: state.addresses, routes: held },
    { addresses: after.addresses, routes: wanted },
  ];
}

function isOrdered(routes: readonly Route[]): boolean {
  return routes.every((route, place) => place === 0 || compareRoutes(routes[place - 1] ?? route, route) <= 0);
}

function firstOf(a: Route | undefined, b: Route | undefined): Route | undefined {
  return a === undefined || (b !== undefined && compareRoutes(b, a) < 0) ? b : a;
}

function slotAt(routes: readonly Route[], start: number, slot: Route): readonly Route[] {
  let end = start;
  while (end < routes.length && compareRoutes(routes[end] ?? slot, slot) === 0) end += 1;
  return routes.slice(start, end);
}

/** Of two routes in one slot: whether `routeKey` is the same. */
function isAlike(a: Route, b: Route | undefined): boolean {
  return (
    a === b ||
    (a.type === b?.type &&
      isSameHop(a, b) &&
      a.scope === b.scope &&
      a.preferredSource === b.preferredSource &&
      a.nextHops?.length === b.nextHops?.length &&
      (a.nextHops?.every((hop, place) => isSameHop(hop, b.nextHops?.[place])) ?? true))
  );
}

function isSameHop(a: NextHop, b: NextHop | undefined): boolean {
  return a.gateway === b?.gateway && a.link === b.link && a.isOnlink === b.isOnlink;
}
