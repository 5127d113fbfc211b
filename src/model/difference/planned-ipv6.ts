import { type Host, linkOf, memoized, type Route, viewOf, withoutAutomatic } from "#model/index.js";
import { IPV6, isLinkLocalIp, isLoopbackIp } from "#model/ip/index.js";

/**
 * The IPv6 views of two states of a host, as far as a plan can change them: without link-local addresses of the kernel's own, and without
 * what routers hand out. Null if that cannot differ, or is unknown on one side.
 */
export function plannedIpv6(host: Host, target: Host): readonly [Host, Host] | null {
  if (host.ipv6 === undefined || target.ipv6 === undefined || host.ipv6 === target.ipv6) return null;
  return [findPlanned(host), findPlanned(target)];
}

const findPlanned = memoized((host: Host): Host => {
  const view = withoutAutomatic(viewOf(host, IPV6));
  const exists = ({ link }: Pick<Route, "link">): boolean => link === null || linkOf(host, link) !== null;
  const isDerived = ({ protocol, type, destination: { address } }: Route): boolean =>
    protocol === "kernel" && (type !== "unicast" || isLinkLocalIp(address) || isLoopbackIp(address));
  return {
    ...view,
    addresses: view.addresses.filter(exists),
    routes: view.routes.filter((route) => exists(route) && !isDerived(route)),
  };
});
