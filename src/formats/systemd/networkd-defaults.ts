import { hasNoLink } from "#formats/reading/index.js";
import {
  type Address,
  type LinkName,
  LOCAL_TABLE,
  linkName,
  MAIN_TABLE,
  operation,
  type Route,
  type RouteType,
  type Scope,
} from "#model/index.js";
import {
  addressCount,
  broadcastOf,
  type Ip,
  isIPv6,
  isLoopbackIp,
  networkPart,
  offsetIp,
} from "#model/ip/index.js";
import type { DeclaredAddress, DeclaredRoute } from "./declared-link.js";

/** The longest prefix for which networkd sets a broadcast address. */
const LONGEST_BROADCAST_LENGTH = 30;

/**
 * Fills in networkd's defaults for an address: the directed broadcast address up to /30 without a peer, and scope host in 127.0.0.0/8
 * (networkd-address.c).
 */
export function networkdAddress(given: DeclaredAddress, link: LinkName): Address {
  const { ip, length, peer = null, broadcast = "default" } = given;
  const hasBroadcast =
    !isIPv6(ip) && broadcast === "default" && length <= LONGEST_BROADCAST_LENGTH && peer === null;
  const ownBroadcast = hasBroadcast ? broadcastOf(ip, length) : null;
  return operation.address({
    ...given,
    link,
    broadcast: typeof broadcast === "number" && !isIPv6(ip) ? broadcast : ownBroadcast,
    scope: given.scope ?? (isLoopbackIp(ip) ? "host" : "global"),
  });
}

const LOCAL_TYPES: ReadonlySet<RouteType> = new Set(["local", "broadcast", "anycast"]);

/** Fills in networkd's defaults for a route: table, scope and protocol according to its type (networkd-route.c, route_section_verify). */
export function networkdRoute(declared: DeclaredRoute, link: LinkName, ownTable: number | null): Route {
  const { type = "unicast", viaLink, ...given } = declared;
  const isLocal = LOCAL_TYPES.has(type);
  const isDirect = (given.gateway ?? null) === null && (type === "unicast" || type === "multicast");
  const scopeByType: Scope = type === "local" ? "host" : isDirect || isLocal ? "link" : "global";
  return operation.route({
    ...given,
    link: hasNoLink(type) ? null : linkName(viaLink ?? link),
    type,
    table: given.table ?? ownTable ?? (isLocal ? LOCAL_TABLE : MAIN_TABLE),
    scope: given.scope ?? scopeByType,
    protocol: given.protocol ?? "static",
  });
}

/** The UDP port that Linux uses if networkd sets none; drivers/net/vxlan. */
export const VXLAN_PORT = 8472;

/**
 * The addresses that networkd's DHCP server hands out (sd-dhcp-server.c, sd_dhcp_server_configure_pool): `offset` counts from the network address,
 * 0 stands for 1; `size` 0 stands for all up to the broadcast address.
 *
 * @returns null where the pool does not fit between the network and the broadcast address: the server does not start then.
 */
export function networkdPool(given: {
  readonly ip: Ip;
  readonly length: number;
  readonly offset: number;
  readonly size: number;
}): { readonly first: Ip; readonly last: Ip } | null {
  const hostCount = addressCount(given.length);
  const network = networkPart(given.ip, given.length);
  const offset = Math.max(given.offset, 1);
  const roomLeft = hostCount - 1 - offset;
  const size = given.size === 0 ? roomLeft : given.size;
  if (roomLeft < 1 || size > roomLeft) return null;
  return { first: offsetIp(network, offset), last: offsetIp(network, offset + size - 1) };
}

/** RFC 8200; networkd does not go below it on a link with IPv6 (networkd-setlink.c, link_request_to_set_mtu). */
export const IPV6_MTU = 1280;
