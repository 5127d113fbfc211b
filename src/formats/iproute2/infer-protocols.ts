import { type Address, LOCAL_TABLE, MAIN_TABLE, type Route } from "#model/index.js";
import { formatPrefix, isIPv6, isLinkLocalIp, prefix } from "#model/ip/index.js";

/**
 * Fills in the protocols that busybox does not print (networking/libiproute/iproute.c, print_route). Routes that come with an address
 * are the kernel's. The others count as `static`, as netifd marks them: netifd cannot delete a route that a rollback added with another
 * protocol. A link-local gateway on a link with a dynamic IPv6 address counts as advertised.
 * Routes that have protocols are returned unchanged.
 */
export function inferProtocols(routes: readonly Route[], addresses: readonly Address[]): readonly Route[] {
  // iproute2 leaves out `proto boot`, but never `proto kernel`.
  if (routes.some(({ protocol }) => protocol !== "boot")) return routes;
  const networks = new Set(
    addresses
      .filter(({ hasNoPrefixRoute }) => !hasNoPrefixRoute)
      .map(
        ({ link, ip, peer, length }) =>
          `${link} ${isIPv6(ip) ? null : ip} ${formatPrefix(prefix(peer ?? ip, length))}`,
      ),
  );
  const leased = new Set(addresses.filter(({ origin }) => origin === "dynamic").map(({ link }) => link));
  const isAdvertised = ({ gateway, link }: Route): boolean =>
    gateway !== null && link !== null && isLinkLocalIp(gateway) && leased.has(link);
  const isOfKernel = ({ table, type, link, preferredSource, destination, gateway, scope }: Route): boolean =>
    table === LOCAL_TABLE
      ? (preferredSource !== null || isIPv6(destination.address)) &&
        (type === "local" || type === "broadcast")
      : table === MAIN_TABLE &&
        gateway === null &&
        scope === "link" &&
        networks.has(`${link} ${preferredSource} ${formatPrefix(destination)}`);
  // With no kernel route at all, this may be a hand-picked excerpt of iproute2 output.
  if (!routes.some(isOfKernel)) return routes;
  return routes.map((route) => ({
    ...route,
    protocol: isOfKernel(route) ? "kernel" : isAdvertised(route) ? "ra" : "static",
  }));
}
