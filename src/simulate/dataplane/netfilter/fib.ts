import type { FilterExpression, RouteQuestion } from "#model/filter/index.js";
import { isMulticastIp, LIMITED_BROADCAST, UNSPECIFIED } from "#model/ip/index.js";
import { lookupRoute, preferLink, routeInLocalTable } from "../routing/route-lookup.js";
import type { Inspection } from "../walk/held.js";
import { type FieldReading, unknown } from "./fields.js";

/** net/ipv4/fib_frontend.c, __inet_dev_addr_type. */
export function readAddressType(
  { held, station }: Inspection,
  { of, link }: Extract<FilterExpression, { readonly kind: "address-type" }>,
): FieldReading {
  const address = held.tuple[of];
  if (address === UNSPECIFIED || address === LIMITED_BROADCAST) return "broadcast";
  if (isMulticastIp(address)) return "multicast";
  const route = routeInLocalTable(held.state, address);
  const only = link === null ? null : station[link];
  return route === null || (only !== null && route.link !== only.name) ? "unicast" : route.type;
}

/** net/ipv4/netfilter/ipt_rpfilter.c and nft_fib_ipv4.c. */
export function readRouteLink(inspection: Inspection, asked: RouteQuestion): FieldReading {
  const { held, station, marks } = inspection;
  const { source, destination } = held.tuple;
  if (station.incoming?.link.type.kind === "loopback") return station.incoming.name;
  const only = asked.link === null ? null : station[asked.link];
  const isBack = asked.of === "source";
  const found = lookupRoute(held.state, {
    source: isBack ? destination : source,
    destination: isBack ? source : destination,
    incoming: isBack && station.hook === "forward" && asked.link === "incoming" ? station.outgoing : null,
    outgoing: null,
    mark: asked.usesMark ? marks.mark : 0,
    pick: preferLink(only),
  });
  if (found.kind === "unknown") return unknown(inspection, found.why);
  const route = found.kind === "found" ? found.route : null;
  const isOfType = route?.type === "unicast" || (route?.type === "local" && asked.acceptsLocal);
  if (isOfType && (only === null || route.link === only.name)) return route.link;
  inspection.hasFailedReversePath ||= isBack;
  return "";
}
