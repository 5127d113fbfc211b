import {
  type Address,
  addressText,
  groupBy,
  type Host,
  isOneWay,
  isSameWay,
  type Route,
} from "#model/index.js";

/** The kernel creates no route with a gateway, whatever its protocol says (ifupdown2 writes `kernel`). */
export function isSet({ protocol, gateway }: Route): boolean {
  return gateway !== null || protocol !== "kernel";
}

/** Those of these addresses that a host lacks. Flags and scope do not count, because a host's tools add them by themselves. */
export function findLackingAddresses(host: Host, addresses: readonly Address[]): readonly Address[] {
  const held = new Set(host.addresses.map(addressText));
  return addresses.filter((address) => !held.has(addressText(address)));
}

/**
 * Those of these routes that a host lacks. On an interface of NetworkManager, a route with another metric counts too,
 * because it chooses metrics by the order in which its profiles come up. Such an interface is known by the flag
 * `noprefixroute`, which NetworkManager sets on its addresses.
 */
export function findLackingRoutes(host: Host, routes: readonly Route[]): readonly Route[] {
  const held = groupBy(host.routes, ({ destination }) => destination.address);
  const unsure = new Set(
    host.addresses.flatMap(({ link, hasNoPrefixRoute }) => (hasNoPrefixRoute ? link : [])),
  );
  return routes.filter((route) => {
    const isHeld = route.link !== null && unsure.has(route.link) ? isOneWay : isSameWay;
    return !held.get(route.destination.address)?.some((one) => isHeld(one, route));
  });
}
