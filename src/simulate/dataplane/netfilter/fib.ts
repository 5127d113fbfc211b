import type { FilterExpression, RouteQuestion } from "#model/filter/index.js";
import { isIPv6, isMulticastIp, LIMITED_BROADCAST, UNSPECIFIED } from "#model/ip/index.js";
import type { CompiledLink } from "../routing/compiled-host.js";
import { type Lookup, lookupRoute, preferLink, routeInLocalTable } from "../routing/route-lookup.js";
import type { Inspection } from "../walk/held.js";
import { type FieldReading, unknown } from "./fields.js";
import { lookUpIpv6, readIpv6Type } from "./ipv6-fib.js";

/** net/ipv4/fib_frontend.c, __inet_dev_addr_type. */
export function readAddressType(
  inspection: Inspection,
  asked: Extract<FilterExpression, { readonly kind: "address-type" }>,
): FieldReading {
  const [{ held, station }, { of, link }] = [inspection, asked];
  const address = held.tuple[of];
  if (address === UNSPECIFIED || address === LIMITED_BROADCAST) return "broadcast";
  if (isMulticastIp(address)) return "multicast";
  const only = link === null ? null : station[link];
  if (isIPv6(address)) return readIpv6Type(inspection, asked, only);
  const route = routeInLocalTable(held.state, address);
  return route === null || (only !== null && route.link !== only.name) ? "unicast" : route.type;
}

/** net/ipv4/netfilter/ipt_rpfilter.c and nft_fib_ipv4.c. */
export function readRouteLink(inspection: Inspection, asked: RouteQuestion): FieldReading {
  const { held, station } = inspection;
  if (station.incoming?.link.type.kind === "loopback") return station.incoming.name;
  const only = asked.link === null ? null : station[asked.link];
  const found = findRoute(inspection, asked, only);
  if (found.kind === "unknown") return unknown(inspection, found.why);
  const route = found.kind === "found" ? found.route : null;
  const isOfType = route?.type === "unicast" || (route?.type === "local" && asked.acceptsLocal);
  const isAnyLink = route?.type === "local" && isIPv6(held.tuple.source);
  if (isOfType && (only === null || isAnyLink || route.link === only.name)) return route.link;
  inspection.hasFailedReversePath ||= asked.of === "source";
  return "";
}

function findRoute(inspection: Inspection, asked: RouteQuestion, only: CompiledLink | null): Lookup {
  const { held, station, marks } = inspection;
  const { source, destination } = held.tuple;
  const isBack = asked.of === "source";
  const key = {
    source: isBack ? destination : source,
    destination: isBack ? source : destination,
    incoming: isBack && station.hook === "forward" && asked.link === "incoming" ? station.outgoing : null,
    outgoing: null,
    mark: asked.usesMark ? marks.mark : 0,
    pick: preferLink(only),
  };
  return isIPv6(source)
    ? lookUpIpv6(inspection, key, asked.isOfIptables ? only : null)
    : lookupRoute(held.state, key);
}
