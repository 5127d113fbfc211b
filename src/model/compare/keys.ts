import type { Address, Route } from "../host.js";
import { optionsKey } from "../route-options.js";

/** What the kernel tells two addresses apart by. */
export function addressKey({ link, ip, length, peer }: Address): string {
  return `${link} ${ip}/${length} ${peer}`;
}

/** A route with all that decides where a packet goes, and its options. */
export function routeKey(route: Route): string {
  const { type, destination, gateway, link, table, metric, scope, preferredSource, isOnlink } = route;
  const ends = `${destination.address}/${destination.length} ${gateway} ${preferredSource}`;
  const hops = route.nextHops?.map((hop) => ` ${hop.gateway}@${hop.link}@${hop.isOnlink}`).join("") ?? "";
  return `${type} ${ends} ${table} ${metric} ${scope} ${isOnlink} ${link}${hops}${optionsKey(route)}`;
}

/** The place of a route in its table: `ip route add` refuses a second one there, `replace` exchanges it. */
export function routeSlot(route: Route): string {
  const { table, destination, metric } = route;
  return `${table} ${destination.address}/${destination.length} ${metric}`;
}
