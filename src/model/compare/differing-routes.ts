import { LOCAL_TABLE, type Route } from "../host.js";
import { groupBy } from "../maps.js";
import { areRoutesOrdered, compareRoutes } from "../route-order.js";
import { routeKey, routeSlot } from "./keys.js";
import { hasSameFields } from "./same-value.js";

/**
 * Two route lists without the slots (table, prefix and metric) in which both hold the same routes in the same order. Their difference
 * is unchanged, and a table of 250,000 routes needs no key for each. Lists not in the kernel's order are returned in full.
 */
export function differingRoutes(
  have: readonly Route[],
  want: readonly Route[],
  ignored?: ReadonlySet<string>,
): readonly [readonly Route[], readonly Route[]] {
  if (have === want) return [[], []];
  if (!areRoutesOrdered(have) || !areRoutesOrdered(want)) return [have, want];
  const [left, right]: [Route[], Route[]] = [[], []];
  let [from, to] = [0, 0];
  for (;;) {
    const shared = countShared(have, from, want, to);
    from += shared;
    to += shared;
    const slot = firstOf(have[from], want[to]);
    if (slot === undefined) return [left, right];
    const own = slotAt(have, from, slot);
    const other = slotAt(want, to, slot);
    from += own.length;
    to += other.length;
    if (
      own.length === other.length &&
      own.every((route, place) => hasSameFields(route, other[place] ?? {}, ignored))
    )
      continue;
    for (const route of own) left.push(route);
    for (const route of other) right.push(route);
  }
}

/** Two states of a host have mostly equal routes. Counts those from these places on, without the last slot, which may go on. */
function countShared(have: readonly Route[], from: number, want: readonly Route[], to: number): number {
  let count = 0;
  for (; from + count < have.length; count += 1) {
    const own = have[from + count];
    const other = want[to + count];
    if (own !== other && !(own && other && hasSameFields(own, other))) break;
  }
  const last = count === 0 ? undefined : have[from + count - 1];
  while (last && count > 0 && compareRoutes(have[from + count - 1] ?? last, last) === 0) count -= 1;
  return count;
}

/**
 * Routes that come after others of their prefix, table and metric in `want` but before them in `have`; the kernel uses the first.
 * Moving them to the end one by one gives the order of `want`. The `local` table is left to the kernel.
 */
export function misplacedRoutes(have: readonly Route[], want: readonly Route[]): readonly Route[] {
  const shared = [
    ...groupBy(
      want.filter(({ table }) => table !== LOCAL_TABLE),
      routeSlot,
    ),
  ].filter(([, routes]) => routes.length > 1);
  if (shared.length === 0) return [];
  const held = groupBy(have, routeSlot);
  return shared.flatMap(([slot, routes]) => {
    const present = (held.get(slot) ?? []).map(routeKey);
    if (present.length < 2) return [];
    const desired = routes.filter((route) => present.includes(routeKey(route)));
    let inPlace = 0;
    for (const key of present) {
      const next = desired[inPlace];
      if (next !== undefined && routeKey(next) === key) inPlace += 1;
    }
    return desired.slice(inPlace);
  });
}

function firstOf(a: Route | undefined, b: Route | undefined): Route | undefined {
  return a === undefined || (b !== undefined && compareRoutes(b, a) < 0) ? b : a;
}

function slotAt(routes: readonly Route[], start: number, slot: Route): readonly Route[] {
  let end = start;
  while (end < routes.length && compareRoutes(routes[end] ?? slot, slot) === 0) end += 1;
  return routes.slice(start, end);
}
