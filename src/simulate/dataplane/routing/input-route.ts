import { isLeasedDefault, type Route } from "#model/index.js";
import {
  formatIp,
  IPV6,
  type Ip,
  isIPv6,
  isLinkLocalIp,
  isLoopbackIp,
  isMulticastIp,
  isZeroIp,
  LIMITED_BROADCAST,
} from "#model/ip/index.js";
import type { CompiledHost, CompiledLink } from "./compiled-host.js";
import { linkLocalOn } from "./ipv6-source.js";
import { findWayOut, isUnrouted, type Leased } from "./leased-route.js";
import { type Lookup, type LookupKey, lookupRoute, preferLink } from "./route-lookup.js";
import { isDirect } from "./source-address.js";
import { type Dropped, drop, dropRefused, HOP_RULE, NO_ROUTE, stopAtIssue, type UnknownWay } from "./stop.js";

/** A packet, or an ARP request treated as a packet from its sender to its target. */
export interface PacketArrival extends Pick<LookupKey, "mark" | "pick" | "hear"> {
  readonly incoming: CompiledLink;
  readonly source: Ip;
  readonly destination: Ip;
  readonly isArp: boolean;
  /** DNAT in a bridge has changed its destination. IPv6 needs no forwarding to send it back into that bridge; br_netfilter_ipv6.c. */
  readonly isDiverted?: boolean;
}

export type InputRoute =
  | { readonly kind: "local"; readonly route: Route }
  | {
      readonly kind: "forward";
      readonly route: Route;
      readonly out: CompiledLink;
      /** Whether the source is a direct neighbour on the incoming link: a redirect may be sent. */
      readonly isDirectSource: boolean;
    }
  | Dropped
  | UnknownWay;

/** What a host does with a packet that arrives; net/ipv4/route.c, ip_route_input_slow and __mkroute_input. */
export function routeInput(host: CompiledHost, arrival: PacketArrival): InputRoute {
  const martian = checkMartian(arrival);
  if (martian !== null) return martian;
  const { source, destination, incoming, mark = 0, pick, hear } = arrival;
  const found = lookupRoute(host, {
    source,
    destination,
    incoming,
    outgoing: null,
    mark,
    pick,
    hear,
  });
  if (found.kind === "unknown") return "lease" in found ? routeLeased(host, arrival, found) : found;
  if (found.kind !== "found") return dropUnrouted(found, arrival);
  switch (found.route.type) {
    case "anycast":
      return (host.family === IPV6 ? acceptLocal : forward)(host, arrival, found.route);
    case "local":
      return acceptLocal(host, arrival, found.route);
    case "broadcast":
      return drop(
        "broadcast",
        "the destination is a broadcast address here: it is neither answered nor forwarded",
      );
    default:
      return forward(host, arrival, found.route);
  }
}

/** A packet that arrives on another link is not for an uplink's own address. */
function routeLeased(host: CompiledHost, arrival: PacketArrival, found: Leased): InputRoute {
  const { incoming } = arrival;
  if (isUnrouted(found) || (found.lease.kind !== "wired" && !incoming.forwards))
    return dropUnrouted(found, arrival);
  const way = findWayOut(host, found);
  if (way === null) return found;
  const validated = validateSource(host, arrival, way.out);
  return validated.kind === "valid" ? { kind: "forward", ...way, isDirectSource: false } : validated;
}

/** Martian sources and destinations; net/ipv4/route.c. */
function checkMartian(arrival: PacketArrival): InputRoute | null {
  const { source, destination, incoming } = arrival;
  if (incoming.isDisabled) return drop("disable_ipv6", `IPv6 is disabled on \`${incoming.name}\``);
  if (isMulticastIp(source) || source === LIMITED_BROADCAST || isZeroIp(source)) {
    return drop("martian source", "the source is a multicast, broadcast or zero address");
  }
  if (isZeroIp(destination) || isMulticastIp(destination) || destination === LIMITED_BROADCAST) {
    return drop("martian destination", "the destination is not a unicast address");
  }
  if ((isLoopbackIp(destination) || isLoopbackIp(source)) && !incoming.routesLocalnet) {
    const where = isIPv6(source) ? "from another host" : "on an interface without `route_localnet`";
    return drop("martian loopback", `a loopback address arrived ${where}`);
  }
  return null;
}

function dropUnrouted(found: Lookup, arrival: PacketArrival): InputRoute {
  if (!arrival.incoming.forwards) return notForwarded(arrival);
  return found.kind === "refused" ? dropRefused(found.type) : NO_ROUTE;
}

function acceptLocal(host: CompiledHost, arrival: PacketArrival, route: Route): InputRoute {
  const validated = validateSource(host, arrival, null);
  if (validated.kind !== "valid") return validated;
  return { kind: "local", route };
}

function forward(host: CompiledHost, arrival: PacketArrival, route: Route): InputRoute {
  const isBridged = arrival.isDiverted && host.family === IPV6 && route.link === arrival.incoming.name;
  if (!arrival.incoming.forwards && !isBridged) {
    const doubt = host.host.unmodelled.find(({ concerns }) => concerns === "forwarding");
    return doubt === undefined ? notForwarded(arrival) : stopAtIssue(doubt);
  }
  const out = route.link === null ? undefined : host.linkByName.get(route.link);
  if (route.type !== "unicast" || out === undefined) {
    return drop("martian destination", `the destination's route has type ${route.type}`);
  }
  const validated = validateSource(host, arrival, out);
  if (validated.kind !== "valid") return validated;
  if (arrival.isArp && out === arrival.incoming && !arrival.incoming.isPvlanProxy) {
    return drop("same link", "the route to the target uses the interface that the request arrived on");
  }
  return { kind: "forward", route, out, isDirectSource: validated.isDirect };
}

type Validation = { readonly kind: "valid"; readonly isDirect: boolean } | Dropped | UnknownWay;

/** Source validation; net/ipv4/fib_frontend.c, fib_validate_source. `out` is where the packet would leave, null for local delivery. */
function validateSource(host: CompiledHost, arrival: PacketArrival, out: CompiledLink | null): Validation {
  if (host.family === IPV6) return validateScope(host, arrival, out);
  const { incoming, source } = arrival;
  const isQuick = incoming.rpFilter === 0 && (out !== incoming || !incoming.sendsRedirects);
  if (isQuick) {
    if (incoming.acceptsLocal) return { kind: "valid", isDirect: false };
    if (!host.needsFullSourceCheck) {
      return host.ownAddresses.has(source) ? ownSource() : { kind: "valid", isDirect: false };
    }
  }
  return validateByRoute(host, arrival, out);
}

/** IPv6 has no reverse path filter. The way back only decides on a redirect; ip6_forward and ndisc_send_redirect. */
function validateScope(
  host: CompiledHost,
  { incoming, source }: PacketArrival,
  out: CompiledLink | null,
): Validation {
  if (out !== incoming) {
    if (out === null || !isLinkLocalIp(source)) return { kind: "valid", isDirect: false };
    return drop(
      "beyond scope",
      `the link-local source \`${formatIp(source)}\` is only valid on \`${incoming.name}\``,
    );
  }
  const key = { source: linkLocalOn(incoming), destination: source, incoming: null, outgoing: null };
  const back = lookupRoute(host, { ...key, preferred: incoming });
  return {
    kind: "valid",
    isDirect: !isZeroIp(key.source) && back.kind === "found" && back.route.gateway === null,
  };
}

/** net/ipv4/fib_frontend.c, __fib_validate_source. */
function validateByRoute(host: CompiledHost, arrival: PacketArrival, out: CompiledLink | null): Validation {
  const { incoming, source, destination } = arrival;
  const mark = incoming.validatesByMark ? (arrival.mark ?? 0) : 0;
  const key = {
    source: destination,
    destination: source,
    incoming: out,
    vrf: incoming.vrf,
    outgoing: null,
    mark,
    pick: preferLink(incoming),
  };
  const back = lookupRoute(host, key);
  if (back.kind === "unknown") return "lease" in back ? validateLeased(host, incoming, back) : back;
  if (back.kind !== "found") return lastResort(incoming, "no route back to the source");
  if (back.route.type !== "unicast" && !(back.route.type === "local" && incoming.acceptsLocal))
    return ownSource();
  if (back.route.link === incoming.name) return { kind: "valid", isDirect: isDirect(host, back.route) };
  if (hasNoAddress(host, incoming)) return lastResort(incoming, "the interface has no address");
  if (incoming.rpFilter === 1) {
    return drop(
      "rp_filter 1",
      `the route back to the source uses \`${back.route.link}\`, not \`${incoming.name}\``,
    );
  }
  return validateLoosely(host, lookupRoute(host, { ...key, outgoing: incoming }), out);
}

/** The source is valid regardless of the link's own routes. They only decide on a redirect, and none is sent for local delivery. */
function validateLoosely(host: CompiledHost, byLink: Lookup, out: CompiledLink | null): Validation {
  if (byLink.kind === "unknown" && (out !== null || !("lease" in byLink))) return byLink;
  return {
    kind: "valid",
    isDirect: byLink.kind === "found" && byLink.route.type === "unicast" && isDirect(host, byLink.route),
  };
}

/** The return path uses the leased link, whatever its next hop. Only a strict filter on another link rejects that. */
function validateLeased(host: CompiledHost, incoming: CompiledLink, back: Leased): Validation {
  const { link } = back.lease;
  const isSure = incoming.rpFilter === 0 || (isLeasedDefault(back.route) && !isLeased(host, incoming));
  if (link === incoming.name || back.isContested || !isSure) return back;
  if (hasNoAddress(host, incoming)) return lastResort(incoming, "the interface has no address");
  if (incoming.rpFilter !== 1) return { kind: "valid", isDirect: false };
  return drop("rp_filter 1", `the route back to the source uses \`${link}\`, not \`${incoming.name}\``);
}

function isLeased({ leases }: CompiledHost, { name }: CompiledLink): boolean {
  return leases.some(({ link }) => link === name);
}

function hasNoAddress(host: CompiledHost, link: CompiledLink): boolean {
  return link.addresses.length === 0 && !isLeased(host, link);
}

function lastResort(incoming: CompiledLink, why: string): Validation {
  if (incoming.rpFilter === 0) return { kind: "valid", isDirect: false };
  return drop(`rp_filter ${incoming.rpFilter}`, why);
}

function ownSource(): Dropped {
  return drop("martian source", "the source is a local or broadcast address of this host");
}

function notForwarded({ incoming, destination }: PacketArrival): Dropped {
  const off = isIPv6(destination)
    ? "`net.ipv6.conf.all.forwarding` is 0"
    : `forwarding is disabled on \`${incoming.name}\``;
  return drop(HOP_RULE.notLocal, `${off}, and the destination is not local`);
}
