import { formatIp, formatPrefix, type Prefix } from "#model/ip/index.js";
import { MAIN_TABLE, type Route, type RouteType, type Scope } from "./host.js";

/** Whether a route is the default route of the main table. */
export function isDefaultRoute(route: Route): boolean {
  return route.table === MAIN_TABLE && route.type === "unicast" && route.destination.length === 0;
}

/** Writes a route as `ip route` does; who made it is left out. */
export function routeText(route: Route): string {
  const { type, destination, gateway, link, metric, table, preferredSource, isOnlink, scope } = route;
  const usualScope = gateway === null && type === "unicast" ? "link" : "global";
  return [
    type !== "unicast" && type,
    destinationText(destination) + fromText(route),
    gateway !== null && `via ${formatIp(gateway)}`,
    link !== null && `dev ${link}`,
    table !== MAIN_TABLE && `table ${table}`,
    metric !== 0 && `metric ${metric}`,
    preferredSource !== null && `src ${formatIp(preferredSource)}`,
    scope !== usualScope && `scope ${scope}`,
    isOnlink && "onlink",
  ]
    .filter(Boolean)
    .join(" ");
}

/** Writes the destination of a route as `ip route` does. */
export function destinationText(destination: Prefix): string {
  return destination.length === 0 ? "default" : formatPrefix(destination);
}

/** What follows the destination of a source-specific route, with a leading space; empty for any other. */
export function fromText({ from }: Pick<Route, "from">): string {
  return from === undefined ? "" : ` from ${formatPrefix(from)}`;
}

/** What `ip route add` takes where no scope is given (ip/iproute.c, iproute_modify). */
export function defaultRouteScope(type: RouteType, hasGateway: boolean): Scope {
  if (type === "local") return "host";
  if (type === "broadcast" || type === "multicast" || type === "anycast") return "link";
  return type === "unicast" && !hasGateway ? "link" : "global";
}
