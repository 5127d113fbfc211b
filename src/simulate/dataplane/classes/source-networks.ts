import { type Address, type Host, memoized } from "#model/index.js";
import { commonLength, isLinkLocalIp, type Prefix, prefix } from "#model/ip/index.js";

/**
 * IPv6 prefers the source that shares more leading bits with the destination (RFC 6724, rule 8). One address beats another exactly for
 * the destinations in one network, which ends one bit after the two part. These are those networks, in the order of the addresses, so
 * that classes can treat them like the networks of routes.
 */
export function sourceNetworksOf(host: Host): readonly Prefix[] {
  return host.isIpv6View ? listNetworks(host) : NONE;
}

const NONE: readonly Prefix[] = [];

const listNetworks = memoized((host: Host): readonly Prefix[] => {
  const usable = host.addresses.filter(({ dad }) => dad === undefined);
  const isOpen =
    usable.some((one) => usable.some(({ scope, link }) => scope === one.scope && link !== one.link)) &&
    borrowsSources(host, usable);
  const areRivals = (one: Address, other: Address): boolean =>
    one.scope === other.scope && (isOpen || one.link === other.link);
  return usable.flatMap((one) =>
    usable.flatMap((other) => {
      const shared = areRivals(one, other)
        ? Math.min(commonLength(one.ip, other.ip), other.length)
        : one.length;
      return shared < one.length ? prefix(one.ip, shared + 1) : [];
    }),
  );
});

/** Whether addresses of different links may compete: the outgoing link has none that is good enough, or is not known yet. */
function borrowsSources({ routes, rules, overlay }: Host, usable: readonly Address[]): boolean {
  const served = new Set(
    usable.filter(({ scope, isDeprecated }) => scope === "global" && !isDeprecated).map(({ link }) => link),
  );
  return (
    usable.some(({ scope }) => scope === "site") ||
    rules.some(({ from }) => from !== null) ||
    routes.some(({ from }) => from !== undefined) ||
    (overlay !== undefined && !served.has(overlay.link)) ||
    routes.some(
      ({ type, link, destination }) =>
        type === "unicast" && link !== null && !served.has(link) && !isLinkLocalIp(destination.address),
    )
  );
}
