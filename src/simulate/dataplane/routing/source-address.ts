import { type Address, type LinkName, type Route, type Scope, scopeNumber } from "#model/index.js";
import { commonLength, IPV6, type Ip, UNSPECIFIED } from "#model/ip/index.js";
import type { CompiledHost, CompiledLink } from "./compiled-host.js";
import { selectIpv6Source } from "./ipv6-source.js";

/** The source of a new packet on this route: its `src`, else a choice among the link's addresses; net/ipv4/fib_semantics.c, fib_result_prefsrc. */
export function sourceFor(
  host: CompiledHost,
  route: Route,
  out: CompiledLink,
  destination: Ip = route.destination.address,
): Ip {
  if (route.preferredSource !== null) return route.preferredSource;
  return selectAddress(host, out, host.family === IPV6 ? destination : route.gateway, route.scope);
}

/**
 * The address that the kernel would use towards `target` on this link, or the unspecified one; net/ipv4/devinet.c, inet_select_addr.
 * IPv4 asks this about the next hop, IPv6 about the destination.
 */
export function selectAddress(host: CompiledHost, out: CompiledLink, target: Ip | null, scope: Scope): Ip {
  if (host.family === IPV6) return selectIpv6Source(host, out, target ?? IPV6.unspecified);
  const limit = scopeNumber(scope);
  let first: Ip | null = null;
  for (const address of out.addresses) {
    if (address.isSecondary || localScope(address, out) > limit) continue;
    if (target === null || target === UNSPECIFIED || matches(address, target)) return address.ip;
    first ??= address.ip;
  }
  return first ?? selectElsewhere(host, out, limit);
}

/** net/ipv4/devinet.c, inet_addr_onlink: whether one address of the link has both in its network. */
export function isOnlink(link: CompiledLink, a: Ip, b: Ip | null): boolean {
  return link.addresses.some(
    (address) => matches(address, a) && (b === null || b === UNSPECIFIED || matches(address, b)),
  );
}

/** net/ipv4/devinet.c, inet_ifa_match: the network of an address with a peer is the peer's. */
export function matches(address: Address, other: Ip): boolean {
  return commonLength(address.peer ?? address.ip, other) >= address.length;
}

/** The scope of an address for a choice on this link: `route_localnet` makes host addresses usable on it. */
export function localScope(address: Address, link: CompiledLink): number {
  return Math.min(scopeNumber(address.scope), scopeNumber(link.routesLocalnet ? "link" : "host"));
}

/**
 * The next hop of a packet on this route. A gateway that is this link's own address makes it a device route: its next hop has scope
 * host, and only one with scope link is resolved; net/ipv4/route.c, rt_set_nexthop.
 */
export function nextHopOf(host: CompiledHost, route: Route, destination: Ip): Ip {
  return isDirect(host, route) ? destination : (route.gateway ?? destination);
}

/** The gateway that is actually resolved, or null. */
export function nextHopGateway(host: CompiledHost, route: Route): Ip | null {
  return isDirect(host, route) ? null : route.gateway;
}

/** Whether the route's destinations are neighbours themselves (next hop of scope host). */
export function isDirect(host: CompiledHost, route: Route): boolean {
  const { gateway, link } = route;
  if (gateway === null || host.family === IPV6) return gateway === null;
  return host.linkByName.get(link ?? ("" as LinkName))?.addresses.some(({ ip }) => ip === gateway) === true;
}

/** Only links of the same VRF, or of none, lend an address; a VRF itself comes before its ports. */
function selectElsewhere(host: CompiledHost, { vrf }: CompiledLink, limit: number): Ip {
  const first = vrf === null ? undefined : host.linkByName.get(vrf.name);
  for (const link of first === undefined ? host.links : [first, ...host.links]) {
    if (link.vrf !== vrf) continue;
    for (const address of link.addresses) {
      const scope = scopeNumber(address.scope);
      if (!address.isSecondary && address.scope !== "link" && scope <= limit) return address.ip;
    }
  }
  return UNSPECIFIED;
}
