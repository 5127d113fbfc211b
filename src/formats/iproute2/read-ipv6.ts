import {
  destinationText,
  type HostIpv6Address,
  type HostIpv6Route,
  isKeptIpv6Route,
  linkName,
  type Route,
} from "#model/index.js";
import { parseIPv6, parseIPv6Cidr } from "#model/ip/index.js";
import { tableName } from "./render-words.js";
import type { RawAddress, RawLink } from "./schema.js";

/** The IPv6 addresses of all links. */
export function readIpv6Addresses(links: readonly RawLink[]): readonly HostIpv6Address[] {
  return links.flatMap(({ ifname, addr_info: own }) =>
    own.flatMap((raw) => {
      const cidr = raw.family === "inet6" ? parseIPv6Cidr(`${raw.local}/${raw.prefixlen}`) : null;
      if (cidr === null) return [];
      const { address: ip, length } = cidr;
      return { link: linkName(ifname), ip, length, origin: originOf(raw), state: stateOf(raw) };
    }),
  );
}

/** busybox calls a temporary address `secondary`: both are the same bit (include/uapi/linux/if_addr.h). */
function originOf({ temporary, secondary, dynamic }: RawAddress): HostIpv6Address["origin"] {
  if (temporary || secondary) return "temporary";
  return dynamic ? "dynamic" : "static";
}

function stateOf({ dadfailed, tentative, deprecated }: RawAddress): HostIpv6Address["state"] {
  if (dadfailed) return "duplicate";
  if (tentative) return "tentative";
  return deprecated ? "deprecated" : "preferred";
}

/** Not those of routing daemons, which may be a full table; /etc/iproute2/rt_protos. */
const PROTOCOLS: readonly string[] = ["kernel", "boot", "static", "ra", "dhcp"];

/** The routes that `Ipv6State` has. */
export function readIpv6Hops(routes: readonly Route[]): readonly HostIpv6Route[] | null {
  if (routes.length === 0) return null;
  return routes
    .filter(({ protocol, type }) => PROTOCOLS.includes(protocol) && type !== "local")
    .map(({ table, destination, gateway, link, protocol }) => ({
      table: String(tableName(table)),
      destination: destinationText(destination),
      gateway: parseIPv6(String(gateway)),
      link,
      protocol,
    }))
    .filter(({ destination }) => isKeptIpv6Route(destination));
}
