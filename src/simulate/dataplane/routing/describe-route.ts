import { fromText, memoized, type Route } from "#model/index.js";
import { formatIp, formatPrefix } from "#model/ip/index.js";

/** Formats a route as `ip route` does. */
export const describeRoute = memoized(renderRoute);

function renderRoute(route: Route): string {
  const type = route.type === "unicast" ? "" : `${route.type} `;
  const via = route.gateway === null ? "" : ` via ${formatIp(route.gateway)}`;
  const dev = route.link === null ? "" : ` dev ${route.link}`;
  const metric = route.metric === 0 ? "" : ` metric ${route.metric}`;
  const table = route.table === 254 ? "" : ` table ${route.table === 255 ? "local" : route.table}`;
  return `${type}${formatPrefix(route.destination)}${fromText(route)}${via}${dev}${metric}${table}${route.isOnlink ? " onlink" : ""}`;
}
