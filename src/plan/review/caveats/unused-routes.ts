import {
  cached,
  differingRoutes,
  type HostId,
  type Route,
  routeKey,
  routeSlot,
  routeText,
} from "#model/index.js";
import type { Caveat } from "#plan/file/index.js";
import type { Network } from "#simulate/boot/index.js";
import { findBootRace } from "../reloads/boot-races.js";
import { caveat } from "./messages.js";

/** New routes that follow an existing route in the same table slot: the kernel keeps using the first. */
export function findUnusedRoutes(before: Network, after: Network): readonly Caveat[] {
  // Which route is the first may be undefined.
  if (findBootRace(before, after) !== null) return [];
  const found = new Map<string, { readonly hosts: HostId[]; readonly pair: HiddenRoute }>();
  for (const { id, routes } of after.snapshot.hosts.values())
    for (const pair of findHidden(...differingRoutes(before.snapshot.hosts.get(id)?.routes ?? [], routes))) {
      const name = `${routeText(pair.route)}, ${routeText(pair.first)}`;
      cached(found, name, () => ({ hosts: [], pair })).hosts.push(id);
    }
  return [...found.values()].map(({ hosts, pair }) =>
    caveat.unusedRoute(hosts, routeText(pair.route), routeText(pair.first)),
  );
}

interface HiddenRoute {
  readonly route: Route;
  readonly first: Route;
}

function findHidden(old: readonly Route[], routes: readonly Route[]): readonly HiddenRoute[] {
  let known: ReadonlySet<string> | null = null;
  const firsts = new Map<string, Route>();
  return routes.flatMap((route) => {
    const slot = routeSlot(route);
    const first = firsts.get(slot);
    if (first === undefined) firsts.set(slot, route);
    // A second address in a network brings a second route to it, which nobody has asked for.
    if (first === undefined || (route.protocol === "kernel" && route.link === first.link)) return [];
    known ??= new Set(old.map(routeKey));
    return known.has(routeKey(route)) ? [] : [{ route, first }];
  });
}
