import type { Address, Route } from "../host.js";
import { optionsKey } from "../route-options.js";
import { isSameDestination } from "../route-order.js";
import { fromText } from "../route-text.js";

/** What the kernel tells two addresses apart by. */
export function addressKey({ link, ip, length, peer }: Address): string {
  return `${link} ${ip}/${length} ${peer}`;
}

/** A route with all that decides where a packet goes, and its options. */
export function routeKey(route: Route): string {
  const { type, destination, gateway, link, table, metric, scope, preferredSource, isOnlink } = route;
  const ends = `${destination.address}/${destination.length}${fromText(route)} ${gateway} ${preferredSource}`;
  const hops = route.nextHops?.map((hop) => ` ${hop.gateway}@${hop.link}@${hop.isOnlink}`).join("") ?? "";
  return `${type} ${ends} ${table} ${metric} ${scope} ${isOnlink} ${link}${hops}${optionsKey(route)}`;
}

/** The place of a route in its table: `ip route add` refuses a second one there, `replace` exchanges it. */
export function routeSlot(route: Route): string {
  const { table, destination, metric } = route;
  return `${table} ${destination.address}/${destination.length}${fromText(route)} ${metric}`;
}

/** Whether two addresses are one on a link; flags and scope make no difference. */
export function isSameAddress(a: Address, b: Address): boolean {
  return a.link === b.link && a.ip === b.ip && a.length === b.length;
}

/** Whether two routes send the same packets the same way; who set them makes no difference. */
export function isSameWay(a: Route, b: Route): boolean {
  return isOneWay(a, b) && a.metric === b.metric;
}

/** The same, ignoring metrics. */
export function isOneWay(a: Route, b: Route): boolean {
  return a.type === b.type && a.gateway === b.gateway && a.link === b.link && isSameDestination(a, b);
}

/** The routes of `want` that `have` lacks, by `routeKey`. */
export function routesMissingFrom(have: readonly Route[], want: readonly Route[]): readonly Route[] {
  if (want.length === 0) return [];
  const known = new Set(have.map(routeKey));
  return want.filter((route) => !known.has(routeKey(route)));
}
