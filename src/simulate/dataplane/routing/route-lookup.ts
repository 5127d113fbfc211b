import { type Link, LOCAL_TABLE, MAIN_TABLE, type Route, type Rule } from "#model/index.js";
import { contains, formatPrefix, IPV6, type Ip, isLinkLocalIp } from "#model/ip/index.js";
import type { CompiledHost, CompiledLink } from "./compiled-host.js";
import { avoidsFailedRouters, listBySource, selectIpv6Routes } from "./ipv6-select.js";
import { findLeased, findLeasedRule, type Leased } from "./leased-route.js";
import { findPeerRoute, type Receive } from "./peer-route.js";
import type { UnknownWay } from "./stop.js";

/** The input of a lookup; `source` is 0.0.0.0 or :: if a new packet has none yet. */
export interface LookupKey {
  readonly source: Ip;
  readonly destination: Ip;
  /** null for a packet of the host itself (the rules see `lo`). */
  readonly incoming: CompiledLink | null;
  /** If given, only routes out of this link match. */
  readonly outgoing: CompiledLink | null;
  /** IPv6 only: the link of the packet that is answered. It wins among equal routes, and is the scope of a link-local destination. */
  readonly preferred?: CompiledLink | undefined;
  /** The VRF of the lookup; if missing or null, that of the links. */
  readonly vrf?: Link | null | undefined;
  /** The mark of the packet; missing: none was set. */
  readonly mark?: number;
  /** Chooses among the next hops of a route that has several, each as a route of its own; missing: such a route is `unknown`. */
  readonly pick?: PickPath | undefined;
  /** The addresses of `host-gw` peers during a change; if missing, those in the overlay table. */
  readonly hear?: Receive | undefined;
}

/** Picks one of these routes. */
export type PickPath = (paths: readonly Route[]) => Route | undefined;

/** Reverse path tests accept any next hop on the link; net/ipv4/fib_frontend.c, fib_info_nh_uses_dev. */
export function preferLink(link: CompiledLink | null): PickPath {
  return (paths) => paths.find((path) => path.link === link?.name) ?? paths[0];
}

export type Lookup =
  | {
      readonly kind: "found";
      readonly route: Route;
      /** All default routes with a gateway and this table, scope and metric, this one first; fewer than two if there is no choice. */
      readonly rivals: readonly Route[];
    }
  | {
      readonly kind: "refused";
      readonly type: "blackhole" | "unreachable" | "prohibit";
      readonly route: Route | null;
    }
  | { readonly kind: "none" }
  | UnknownWay
  | Leased;

const NONE: Lookup = { kind: "none" };

/** Rules in order of priority, then in each table the longest prefix; net/ipv4/fib_rules.c and fib_trie.c (fib_table_lookup). */
export function lookupRoute(host: CompiledHost, key: LookupKey, rules = host.rules): Lookup {
  // net/l3mdev/l3mdev.c, l3mdev_update_flow.
  const vrf = key.vrf ?? (key.outgoing ?? key.incoming)?.vrf ?? null;
  for (const rule of rules) {
    const why = vrf === null ? null : doubtInVrf(host, rule, vrf);
    if (why !== null) return { kind: "unknown", why };
    if (!matchesRule(rule, key) || (vrf === null && isForVrfs(rule))) continue;
    const found = findLeasedRule(host, rule.priority, key.destination) ?? followRule(host, rule, key, vrf);
    if (found !== null) return found;
  }
  return NONE;
}

/**
 * Checks an address's type in the local table only, or in the table of the link's VRF; net/ipv4/fib_frontend.c,
 * inet_addr_type_dev_table.
 */
export function isLocalAddress(host: CompiledHost, address: Ip, link?: CompiledLink): boolean {
  return routeInLocalTable(host, address, link)?.type === "local";
}

/** As `isLocalAddress`, for a broadcast address of some link. */
export function isBroadcastAddress(host: CompiledHost, address: Ip, link?: CompiledLink): boolean {
  return routeInLocalTable(host, address, link)?.type === "broadcast";
}

/** An address's route in the local table only, or in the table of the link's VRF. */
export function routeInLocalTable(host: CompiledHost, address: Ip, link?: CompiledLink): Route | null {
  const type = link?.vrf?.type;
  const found = lookupTable(host, type?.kind === "vrf" ? type.table : LOCAL_TABLE, {
    source: address,
    destination: address,
    incoming: null,
    outgoing: null,
    pick: host.family === IPV6 ? preferLink(null) : undefined,
  });
  return found?.kind === "found" ? found.route : null;
}

/** Whether the selectors of a policy rule match a packet. */
export function matchesRule(rule: Rule, key: LookupKey): boolean {
  const isMatch =
    (rule.from === null ||
      (key.source === IPV6.unspecified ? rule.from.length === 0 : contains(rule.from, key.source))) &&
    (rule.to === null || contains(rule.to, key.destination)) &&
    (rule.incoming === null || rule.incoming === (key.incoming?.name ?? "lo")) &&
    (rule.outgoing === null || rule.outgoing === (key.outgoing ?? key.preferred)?.name) &&
    (rule.mark === null || isMarked(rule.mark, key.mark ?? 0));
  return isMatch !== rule.isInverted;
}

/** Links outside any VRF do not match the VRF rule; net/l3mdev/l3mdev.c, l3mdev_fib_rule_match. */
function isForVrfs({ action }: Rule): boolean {
  return action.kind === "l3mdev" || (action.kind === "unmodelled" && action.isOfVrf === true);
}

/** include/net/fib_rules.h: compares the masked bits, which are all 0 for an unmarked packet. */
function isMarked({ value, mask }: NonNullable<Rule["mark"]>, mark: number): boolean {
  return ((mark ^ value) & mask) === 0;
}

/** null: go on with the next rule. */
function followRule(host: CompiledHost, rule: Rule, key: LookupKey, vrf: Link | null): Lookup | null {
  switch (rule.action.kind) {
    case "l3mdev":
      return vrf?.type.kind === "vrf"
        ? lookupLeased(host, { kind: "lookup", table: vrf.type.table, suppressPrefixLength: null }, key)
        : null;
    case "lookup":
      return lookupLeased(host, rule.action, key);
    case "blackhole":
    case "unreachable":
    case "prohibit":
      return { kind: "refused", type: rule.action.kind, route: null };
    case "unmodelled":
      return {
        kind: "unknown",
        why: `rule ${rule.priority} is not modelled: \`${rule.action.text}\``,
      };
  }
}

/** A lease matters if its route takes precedence over the table's, unless the rule suppresses so short a prefix. */
function lookupLeased(
  host: CompiledHost,
  { table, suppressPrefixLength }: Extract<Rule["action"], { readonly kind: "lookup" }>,
  key: LookupKey,
): Lookup | null {
  const own = lookupTable(host, table, key);
  if (host.leases.length === 0 || own?.kind === "unknown") return suppress(own, suppressPrefixLength);
  const found = own === null || own.kind === "none" ? null : own.route;
  const asked = { table, found, destination: key.destination, outgoing: key.outgoing?.name ?? null };
  return (
    findLeased(host, { ...asked, shortest: (suppressPrefixLength ?? -1) + 1 }) ??
    suppress(own, suppressPrefixLength)
  );
}

function suppress(found: Lookup | null, length: number | null): Lookup | null {
  if (found === null || length === null || found.kind !== "found") return found;
  return found.route.destination.length <= length ? null : found;
}

/** IPv6 takes a router that has failed only if the table has no other way; net/ipv6/route.c, fib6_table_lookup. */
function lookupTable(host: CompiledHost, table: number, key: LookupKey): Lookup | null {
  const isWary = host.family === IPV6 && avoidsFailedRouters(host);
  const first = searchTable(host, table, key, isWary);
  const match = first === "next" && isWary ? searchTable(host, table, key, false) : first;
  return match === "next" || match === "throw" ? null : match;
}

type Match = Lookup | "next" | "throw";

/** The route to a peer's pods takes part in the longest match like one of the host's own. */
function searchTable(host: CompiledHost, table: number, key: LookupKey, avoidsFailed: boolean): Match {
  const { overlay } = host.host;
  const isAsked =
    table === MAIN_TABLE && overlay !== undefined && (key.outgoing?.name ?? overlay.link) === overlay.link;
  const peer = isAsked ? findPeerRoute(host.host, key.destination, key.hear) : null;
  let result: Match = peer === null ? "next" : { kind: "found", route: peer, rivals: [] };
  const visit = (routes: readonly Route[]): boolean => {
    for (const route of routes) {
      if (peer !== null && isBehind(route, peer)) return true;
      const match =
        route.nextHops === undefined ? matchRoute(route, routes, key.outgoing) : matchPaths(host, route, key);
      if (match === "next") continue;
      result = match;
      return true;
    }
    return false;
  };
  host.tables
    .get(table)
    ?.search(key.destination, host.family === IPV6 ? inIpv6(visit, host, key, avoidsFailed) : visit);
  return result;
}

/** Is shown the routes of each prefix, the longest first, until it returns true. */
type Visit = (routes: readonly Route[]) => boolean;

function inIpv6(visit: Visit, host: CompiledHost, key: LookupKey, avoidsFailed: boolean): Visit {
  let isOnWayBack = false;
  return (rows) =>
    listBySource(rows, key.source, isOnWayBack).some((routes) => {
      isOnWayBack = true;
      return visit(joinRows(host, routes, key, avoidsFailed));
    });
}

/** The IPv6 route that wins among those of one prefix, with all its next hops; empty if none is usable. */
function joinRows(
  host: CompiledHost,
  rows: readonly Route[],
  key: LookupKey,
  avoidsFailed: boolean,
): readonly Route[] {
  const preferred = key.preferred ?? key.incoming;
  const outgoing = key.outgoing ?? (isLinkLocalIp(key.destination) ? preferred : null);
  const nextHops = selectIpv6Routes(host, rows, { outgoing, preferred, avoidsFailed });
  const [first] = nextHops;
  return first === undefined || nextHops.length === 1 ? nextHops : [{ ...first, nextHops }];
}

function isBehind({ destination, metric }: Route, other: Route): boolean {
  const shorter = other.destination.length - destination.length;
  return shorter > 0 || (shorter === 0 && metric > other.metric);
}

function matchRoute(route: Route, siblings: readonly Route[], outgoing: CompiledLink | null): Match {
  switch (route.type) {
    case "blackhole":
    case "unreachable":
    case "prohibit":
      return { kind: "refused", type: route.type, route };
    case "throw":
      return "throw";
    default:
      return outgoing !== null && route.link !== outgoing.name
        ? "next"
        : { kind: "found", route, rivals: competitorsOf(route, siblings) };
  }
}

/** A next hop on a link that is down is dead; net/ipv4/fib_semantics.c, fib_rebalance. */
function matchPaths(host: CompiledHost, route: Route, { outgoing, pick }: LookupKey): Lookup | "next" {
  if (pick === undefined) return { kind: "unknown", why: severalHops(route) };
  const alive = (route.nextHops ?? []).filter(
    ({ link }) =>
      link !== null &&
      (route.type === "anycast" || host.linkByName.get(link)?.link.isUp === true) &&
      (outgoing === null || link === outgoing.name),
  );
  const path = pick(alive.map((hop) => ({ ...route, ...hop })));
  return path === undefined ? "next" : { kind: "found", route: path, rivals: [] };
}

function severalHops({ destination }: Route): string {
  return `the route to \`${formatPrefix(destination)}\` has several next hops, chosen by packet hash`;
}

/** net/ipv4/fib_semantics.c, fib_select_default: the routes that it considers. */
function competitorsOf(route: Route, siblings: readonly Route[]): readonly Route[] {
  if (route.destination.length > 0 || siblings.length < 2) return [];
  const competitors = siblings.filter(
    (other) =>
      other.metric === route.metric &&
      other.scope === route.scope &&
      other.type === "unicast" &&
      other.gateway !== null,
  );
  return competitors[0] === route ? competitors : [];
}

/** Why a rule's effect on a VRF's packets is unknown, whatever their addresses; otherwise null. */
function doubtInVrf(host: CompiledHost, rule: Rule, vrf: Link): string | null {
  if (host.family === IPV6) return `IPv6 in the VRF \`${vrf.name}\` is not modelled`;
  if (rule.action.kind === "l3mdev" && vrf.type.kind !== "vrf")
    return `the table of the VRF \`${vrf.name}\` is not known`;
  const named = [rule.incoming, rule.outgoing].find(
    (name) => name !== null && host.linkByName.get(name)?.vrf === vrf,
  );
  return named === undefined
    ? null
    : `rule ${rule.priority} matches on \`${named}\`, and kernels differ in whether rules see a VRF or its port`;
}
