import { type Host, LOCAL_TABLE, linkSysctl, memoized, operation, type Route } from "#model/index.js";
import { hostPrefix, isZeroIp, networkPart } from "#model/ip/index.js";

/** A link that forwards also owns the first address of each of its subnets; RFC 4291, 2.6.1, and addrconf_join_anycast. */
export function anycastRoutesOf(host: Host): readonly Route[] {
  return host.isIpv6View ? listRoutes(host) : [];
}

const listRoutes = memoized(({ addresses, sysctls }: Host): readonly Route[] =>
  addresses.flatMap(({ ip, length, link, dad }) => {
    if (length >= 127 || dad !== undefined || linkSysctl(sysctls, link, "forwarding") === 0) return [];
    const destination = hostPrefix(networkPart(ip, length));
    if (isZeroIp(destination.address)) return [];
    return operation.route({
      table: LOCAL_TABLE,
      type: "anycast",
      destination,
      link,
      metric: 0,
      protocol: "kernel",
    });
  }),
);
