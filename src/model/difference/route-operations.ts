import {
  addressKey,
  differingRoutes,
  type Host,
  LOCAL_TABLE,
  misplacedRoutes,
  type Operation,
  ownedPart,
  type Route,
  routeKey,
  routeSlot,
  routesMissingFrom,
} from "#model/index.js";
import { formatPrefix, prefix } from "#model/ip/index.js";
import { NOT_PLANNED } from "./sameness.js";

/** Device routes first, so that a gateway behind one is on-link when its own route comes. */
export function addRoutes(host: Host, target: Host): readonly Operation[] {
  const [state, after] = withDifferingRoutes(host, target);
  const desired = routesMissingFrom(state.routes, settableRoutes(after, state)).filter(hasOneHop);
  const keep = new Set(after.routes.map(routeKey));
  const taken = new Set(
    state.routes.filter((route) => !keep.has(routeKey(route))).map((route) => routeSlot(route)),
  );
  const held = new Set(state.routes.filter((route) => keep.has(routeKey(route))).map(routeSlot));
  const direct = desired.filter((route) => route.gateway === null);
  const others = desired.filter((route) => route.gateway !== null);
  return [...direct, ...others].map((route): Operation => {
    const slot = routeSlot(route);
    const isBehind = held.has(slot);
    held.add(slot);
    if (isBehind) return { kind: "route-append", route };
    return taken.has(slot) ? { kind: "route-replace", route } : { kind: "route-add", route };
  });
}

/** Deletes obsolete routes that `making` does not replace, and moves routes that are too early in their slot to the end. */
export function removeRoutes(state: Host, after: Host, making: readonly Operation[]): readonly Operation[] {
  const [held, desired] = withDifferingRoutes(state, after);
  const replaced = new Set(
    making.flatMap((made) => (made.kind === "route-replace" ? [routeSlot(made.route)] : [])),
  );
  return [
    ...routesMissingFrom(desired.routes, settableRoutes(held, desired))
      .filter((route) => !replaced.has(routeSlot(route)) && hasOneHop(route))
      .map(deleteRoute),
    ...misplacedRoutes(held.routes, desired.routes).flatMap((route) => [
      deleteRoute(route),
      { kind: "route-append", route } as const,
    ]),
  ];
}

/** The host's own routes that are deleted or replaced during these stages, even if they come back. */
export function findDisturbedRoutes(stages: readonly Host[]): readonly Route[] {
  const [start] = stages;
  if (start === undefined) return [];
  const owned = new Set(ownedPart(start).routes);
  const lost = stages.flatMap((stage) => {
    const [old, now] = differingRoutes(start.routes, stage.routes);
    return routesMissingFrom(now, old);
  });
  return [...new Set(lost)].filter((route) => !owned.has(route));
}

/** The state that determines which routes a command must add or delete. */
type Routed = Pick<Host, "addresses" | "routes">;

function withDifferingRoutes(state: Routed, after: Routed): readonly [Routed, Routed] {
  const [held, desired] = differingRoutes(state.routes, after.routes, new Set(NOT_PLANNED.fields.route));
  return [
    { addresses: state.addresses, routes: held },
    { addresses: after.addresses, routes: desired },
  ];
}

/**
 * Routes that need their own command to be added or deleted. These include connected routes of addresses that are on both sides or have
 * `noprefixroute`, and routes with a gateway. The kernel never creates the latter two, even if they are labelled as its own
 * (NetworkManager and ifupdown2 do that).
 */
function settableRoutes(host: Routed, other: Routed): readonly Route[] {
  const isStated = ({ protocol, gateway }: Route): boolean => protocol !== "kernel" || gateway !== null;
  if (host.routes.every(isStated)) return host.routes;
  const others = new Set(other.addresses.map(addressKey));
  const networks = new Set(
    host.addresses
      .filter((address) => address.hasNoPrefixRoute || others.has(addressKey(address)))
      .map(({ link, ip, peer, length }) => `${link} ${formatPrefix(prefix(peer ?? ip, length))}`),
  );
  return host.routes.filter(
    (route) =>
      isStated(route) ||
      (route.table !== LOCAL_TABLE && networks.has(`${route.link} ${formatPrefix(route.destination)}`)),
  );
}

/** No command is written for a route with several next hops: if one must change, there is no plan. */
function hasOneHop({ nextHops }: Route): boolean {
  return nextHops === undefined;
}

/** The operation that deletes exactly this route. */
export function deleteRoute(route: Route): Operation {
  const { table, destination, type, gateway, link, metric, scope, from } = route;
  return {
    kind: "route-delete",
    route: { table, destination, type, gateway, link, metric, scope, ...(from && { from }) },
  };
}
