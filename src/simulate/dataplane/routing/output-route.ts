import type { Link, Route } from "#model/index.js";
import {
  IPV6,
  type Ip,
  isLinkLocalIp,
  isLoopbackIp,
  isMulticastIp,
  isZeroIp,
  LIMITED_BROADCAST,
} from "#model/ip/index.js";
import type { CompiledHost, CompiledLink } from "./compiled-host.js";
import { selectIpv6Source } from "./ipv6-source.js";
import { findWayOut, isUnrouted, type Leased } from "./leased-route.js";
import { type Lookup, type LookupKey, lookupRoute } from "./route-lookup.js";
import { sourceFor } from "./source-address.js";
import { type Dropped, drop, dropRefused, HOP_RULE, NO_ROUTE, type UnknownWay } from "./stop.js";

export type OutputRoute =
  | { readonly kind: "local"; readonly source: Ip; readonly route: Route }
  | {
      readonly kind: "out";
      readonly source: Ip;
      readonly route: Route;
      readonly out: CompiledLink;
    }
  /** Only what the host answers of itself (a source is given) may go to a broadcast address. */
  | {
      readonly kind: "broadcast";
      readonly source: Ip;
      readonly route: Route;
      readonly out: CompiledLink;
    }
  | Dropped
  | UnknownWay;

/** The lookup inputs other than addresses. */
interface Choices extends Pick<LookupKey, "mark" | "pick" | "hear" | "vrf" | "preferred"> {
  /** Among default routes of one metric. */
  readonly select?: (alternatives: readonly Route[]) => Route | null;
}

/** Where a packet of the host itself goes; net/ipv4/route.c, ip_route_output_key_hash_rcu. `source` null: the kernel chooses. */
export function routeOutput(
  host: CompiledHost,
  source: Ip | null,
  destination: Ip,
  choices: Choices = {},
): OutputRoute {
  // ip6_route_output_flags: without a source, the preferred link is binding.
  const bound = source === null && choices.preferred ? { ...choices, outgoing: choices.preferred } : choices;
  const first = routeOnce(host, source, destination, bound);
  if (host.family !== IPV6 || source !== null || first.kind === "unknown") return first;
  // Without a route, IPv6 chooses a source and tries again, for rules and routes with `from`; net/ipv6/ip6_output.c, ip6_dst_lookup_tail.
  const chosen = first.kind === "drop" ? selectIpv6Source(host, null, destination) : first.source;
  if (first.kind === "drop") return isZeroIp(chosen) ? first : routeOnce(host, chosen, destination, bound);
  return (first.kind === "out" && checkIpv6Source(host, first.out, chosen)) || first;
}

/** Only the lookup of `routeOutput`, for a packet whose source the kernel chooses. */
export function lookupOwnRoute(host: CompiledHost, destination: Ip, pick?: LookupKey["pick"]): Lookup {
  const key = { source: host.family.unspecified, destination, incoming: null, outgoing: null, pick };
  const first = lookupRoute(host, key);
  if (host.family !== IPV6 || first.kind === "found" || first.kind === "unknown") return first;
  return lookupRoute(host, { ...key, source: selectIpv6Source(host, null, destination) });
}

/** A static route may well be all that the files say about a link whose address a router hands out. */
function checkIpv6Source(
  { leases }: CompiledHost,
  out: CompiledLink,
  source: Ip,
): Dropped | UnknownWay | null {
  if (isZeroIp(source)) return drop("no source address", "the host has no usable IPv6 address");
  const isLeased = leases.some(({ link, kind }) => link === out.name && kind !== "way-out");
  if (!isLeased || !isLinkLocalIp(source)) return null;
  const why = `the source address on \`${out.name}\` comes from SLAAC or DHCPv6, and is not in the config files`;
  return { kind: "unknown", why, cause: "lease" };
}

function routeOnce(
  host: CompiledHost,
  source: Ip | null,
  destination: Ip,
  { select, pick, hear, vrf, preferred, outgoing = null, mark = 0 }: Choices & Partial<LookupKey>,
): OutputRoute {
  if (host.family === IPV6 && preferred === undefined && isLinkLocalIp(destination))
    return {
      kind: "unknown",
      why: "the way to a link-local address depends on the interface that the sender names",
    };
  const refusal = refuseOutput(host, source, destination, vrf);
  if (refusal !== null) return refusal;
  const found = lookupRoute(host, {
    source: source ?? host.family.unspecified,
    destination,
    incoming: null,
    outgoing,
    vrf,
    preferred,
    mark,
    pick,
    hear,
  });
  if (found.kind === "unknown")
    return "lease" in found ? followLease(host, found, source, destination) : found;
  if (found.kind === "refused") return dropRefused(found.type);
  if (found.kind === "none") return NO_ROUTE;
  const route = select?.(found.rivals) ?? found.route;
  return follow(host, route, source, destination);
}

function refuseOutput(
  host: CompiledHost,
  source: Ip | null,
  destination: Ip,
  vrf: Choices["vrf"],
): OutputRoute | null {
  if (source !== null && host.family !== IPV6 && !host.ownAddresses.has(source)) {
    return drop("source not own", "the source address is no longer an address of this host");
  }
  if (
    destination === host.family.unspecified ||
    destination === LIMITED_BROADCAST ||
    isMulticastIp(destination)
  ) {
    return drop("no unicast address", "the destination is not a unicast address");
  }
  return vrf?.isUp === false ? vrfIsDown(vrf) : null;
}

/** Drops a locally generated packet in a VRF that is down. */
export function vrfIsDown({ name }: Link): OutputRoute {
  return drop(HOP_RULE.noRoute, `the VRF \`${name}\` is down`);
}

/** The leased address is unknown. A different address of the host represents it, since no reply reaches either. */
function followLease(host: CompiledHost, found: Leased, source: Ip | null, destination: Ip): OutputRoute {
  if (isUnrouted(found)) return NO_ROUTE;
  const way = findWayOut(host, found);
  if (way === null) return found;
  return { kind: "out", source: source ?? sourceFor(host, way.route, way.out, destination), ...way };
}

function follow(host: CompiledHost, route: Route, source: Ip | null, destination: Ip): OutputRoute {
  const out = route.link === null ? undefined : host.linkByName.get(route.link);
  if (host.family === IPV6 && out !== undefined)
    return followIpv6(route, out, source ?? sourceFor(host, route, out, destination));
  if (route.type === "local") {
    return {
      kind: "local",
      source: source ?? route.preferredSource ?? destination,
      route,
    };
  }
  if (route.type === "broadcast" && source !== null && out !== undefined)
    return { kind: "broadcast", source, route, out };
  if (route.type === "broadcast") {
    return drop(
      "broadcast",
      "the destination is a broadcast address here: a plain socket may not send to it",
    );
  }
  if (route.type !== "unicast" || out === undefined) {
    return {
      kind: "unknown",
      why: `a route of type ${route.type} is not modelled`,
    };
  }
  if (source !== null && isLoopbackIp(source) && !out.routesLocalnet) {
    return drop(
      "martian loopback",
      "a loopback address cannot be used on an interface without `route_localnet`",
    );
  }
  return {
    kind: "out",
    source: source ?? sourceFor(host, route, out, destination),
    route,
    out,
  };
}

function followIpv6(route: Route, out: CompiledLink, source: Ip): OutputRoute {
  return route.type === "local" || route.type === "anycast"
    ? { kind: "local", source, route }
    : { kind: "out", source, route, out };
}
