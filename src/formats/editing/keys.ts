import { destinationText } from "#model/index.js";
import { formatIp, formatPrefix, isIPv6 } from "#model/ip/index.js";
import type { EditedRoute, ValueEdit } from "./edit.js";
import { familyOfRoute } from "./family.js";

/** Values by key, in the order in which they are written; null for a key that must be absent. */
export type EditedKeys = Readonly<Record<string, string | number | null>>;

/** The keys that have a value. */
export function givenKeys(keys: EditedKeys): readonly (readonly [key: string, value: string])[] {
  return Object.entries(keys).flatMap(([key, value]) => (value === null ? [] : [[key, String(value)]]));
}

/** The keys in which a new route differs from the old one; without a metric it keeps the old one's. */
export function changedKeys(
  from: EditedRoute,
  to: EditedRoute,
  keysOf: (route: EditedRoute) => EditedKeys,
): EditedKeys {
  const before = keysOf(from);
  const after = keysOf({ ...to, metric: to.metric ?? from.metric });
  return Object.fromEntries(Object.entries(after).filter(([key, value]) => before[key] !== value));
}

/** Writes the destination of a route as `ip route` does. `default` means IPv4 unless a gateway says otherwise. */
export function formatDestination({ destination, gateway }: EditedRoute): string {
  return gateway === null && isIPv6(destination.address)
    ? formatPrefix(destination)
    : destinationText(destination);
}

/** The metric of a route; null if it is the one that the kernel gives anyway. */
export function statedMetric(route: Pick<EditedRoute, "destination" | "metric">): number | null {
  return route.metric === familyOfRoute(route).defaultMetric ? null : route.metric;
}

/** Formats the gateway of a route; null if it has none. */
export function formatGateway({ gateway }: EditedRoute): string | null {
  return gateway === null ? null : formatIp(gateway);
}

/** The value for a format's default-gateway key, which may or may not imply on-link; null if that key cannot express the route. */
export function asGatewayKey(route: EditedRoute, meaning: { readonly isOnlink: boolean }): string | null {
  return route.destination.length === 0 && route.isOnlink === meaning.isOnlink ? formatGateway(route) : null;
}

/** Describes an edit for a message: the new value, or the old one if there is no new one. */
export function formatEdit({ subject, link, from, to }: ValueEdit): string {
  if (subject === "mtu") return `MTU ${to} of ${link}`;
  const value = to ?? from;
  if (value === null) return link;
  return "destination" in value ? formatRoute(value) : `${formatPrefix(value)} on ${link}`;
}

/** Writes a route as `ip route add` takes it. */
export function formatRoute(route: EditedRoute): string {
  const [{ type, link, isOnlink }, metric] = [route, statedMetric(route)];
  if (type !== undefined) return [type, formatDestination(route), ...givenKeys({ metric }).flat()].join(" ");
  const words = givenKeys({ via: formatGateway(route), dev: link, metric }).flat();
  return [formatDestination(route), ...words, ...(isOnlink ? ["onlink"] : [])].join(" ");
}
