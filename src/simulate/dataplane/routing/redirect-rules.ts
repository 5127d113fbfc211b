import { writeOut } from "#model/index.js";
import { type Ip, isIPv6, isLinkLocalIp } from "#model/ip/index.js";
import type { CompiledHost, CompiledLink } from "./compiled-host.js";
import { isBroadcastAddress, isLocalAddress } from "./route-lookup.js";
import { isOnlink } from "./source-address.js";

/** net/ipv4/route.c, __mkroute_input: the source is a direct neighbour on the link by which the packet leaves again. */
export function isRedirecting(
  incoming: CompiledLink,
  out: CompiledLink,
  source: Ip,
  gateway: Ip | null,
): boolean {
  // RFC 4861, 8.2: a better router is named by its link-local address.
  if (isIPv6(source)) return incoming === out && (gateway === null || isLinkLocalIp(gateway));
  return incoming === out && out.sendsRedirects && (out.hasSharedMedia || isOnlink(out, source, gateway));
}

/** net/ipv4/route.c, __ip_do_redirect: whether a host takes a new next hop from a gateway. */
export function acceptsRedirect(state: CompiledHost, incoming: CompiledLink, gateway: Ip, by: Ip): boolean {
  if (!incoming.acceptsRedirects) return false;
  if (isIPv6(gateway)) return true;
  if (incoming.hasSharedMedia) return !isLocalAddress(state, gateway) && !isBroadcastAddress(state, gateway);
  if (!isOnlink(incoming, gateway, by)) return false;
  const isGateway = writeOut(state.host).routes.some(
    (route) => route.gateway === gateway && route.link === incoming.name,
  );
  return !incoming.hasSecureRedirects || isGateway;
}
