import type { RouteQuestion } from "#model/filter/index.js";
import { isSameDestination } from "#model/index.js";
import { IPV6, isLinkLocalIp, isMulticastIp } from "#model/ip/index.js";
import type { CompiledLink } from "../routing/compiled-host.js";
import { type Lookup, type LookupKey, lookupRoute, preferLink } from "../routing/route-lookup.js";
import type { Inspection } from "../walk/held.js";
import { type FieldReading, unknown } from "./fields.js";

/** Unlike in IPv4, the type of a unicast address takes a full lookup; xt_addrtype.c, match_lookup_rt6, and nft_fib_ipv6.c. */
export function readIpv6Type(
  inspection: Inspection,
  { of, isOfIptables }: Pick<RouteQuestion, "of" | "isOfIptables">,
  only: CompiledLink | null,
): FieldReading {
  const { state, tuple } = inspection.held;
  const [destination, other] = [tuple[of], tuple[of === "source" ? "destination" : "source"]];
  const source = isOfIptables ? IPV6.unspecified : other;
  const found = lookupRoute(state, {
    source,
    destination,
    incoming: null,
    outgoing: null,
    pick: preferLink(null),
  });
  if (found.kind === "unknown") return unknown(inspection, found.why);
  if (found.kind !== "found") return found.kind === "none" ? "unreachable" : found.type;
  if (only === null || found.route.type === "anycast") return found.route.type;
  return only.addresses.some(({ ip }) => ip === destination) ? "local" : "unicast";
}

/**
 * The lookup of ip6t_rpfilter.c and nft_fib_ipv6.c. A named link wins among all routes of the longest prefix, whatever their metrics
 * (net/ipv6/route.c, rt6_device_match). Without one, a hash may choose among next hops.
 */
export function lookUpIpv6(
  { held, station, choose }: Inspection,
  given: LookupKey,
  named: CompiledLink | null,
): Lookup {
  if (isMulticastIp(given.destination)) return { kind: "unknown", why: "multicast routes are not modelled" };
  const key = { ...given, source: isMulticastIp(given.source) ? IPV6.unspecified : given.source };
  if (isLinkLocalIp(key.destination))
    return lookupRoute(held.state, { ...key, outgoing: station.incoming ?? station.outgoing });
  if (named === null)
    return lookupRoute(held.state, { ...key, pick: (paths) => paths[choose(paths.length)] });
  const best = lookupRoute(held.state, { ...key, preferred: named });
  if (best.kind !== "found" || best.route.link === named.name) return best;
  const own = lookupRoute(held.state, { ...key, outgoing: named });
  const isRival = own.kind === "found" && isSameDestination(own.route, best.route);
  return isRival ? own : best;
}
