import type { Route } from "#model/index.js";
import { formatIp, type Ip, isIPv6 } from "#model/ip/index.js";
import { nextHopGateway, nextHopOf } from "../routing/source-address.js";
import { chooseOnce, note, recallNextHop, stateOf, type Walk } from "../walk/walk.js";

/**
 * The next hop for a packet on this route: the route's own, or the one that a redirect substituted. Lookups for source validation or
 * for sending a redirect ignore the substitute; net/ipv4/route.c, rt_set_nexthop and __mkroute_input.
 */
export function chooseNextHop(walk: Walk, host: number, route: Route, destination: Ip): Ip {
  const state = stateOf(walk, host);
  const gateway = nextHopGateway(state, route);
  if (gateway === null || route.link === null) return nextHopOf(state, route, destination);
  const old = recallNextHop(walk, { host, link: route.link, gateway, destination });
  if (old?.entry.kind !== "redirect") return gateway;
  note(walk, host, {
    link: route.link,
    decision: "resolve",
    rule: "old redirect",
    why: `a cached redirect from \`${old.of}\` still sends traffic for \`${formatIp(destination)}\` to \`${formatIp(old.entry.nextHop)}\``,
  });
  return old.entry.nextHop;
}

/** A hash with a per-host seed chooses among several next hops. Any is possible, but one address pair always gets the same. */
export function choosePath(
  walk: Walk,
  { host, source, destination }: { readonly host: number; readonly source: Ip; readonly destination: Ip },
  paths: readonly Route[],
  isOwn = false,
): Route | undefined {
  // The IPv6 hash covers the flow label, which a packet gets only after its first lookup.
  const label = isOwn && isIPv6(destination) ? "unlabelled" : "";
  return paths[chooseOnce(walk, `${host} ${source} ${destination}${label} of ${paths.length}`, paths.length)];
}
