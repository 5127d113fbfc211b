import {
  contains,
  familyOf,
  type Ip,
  isIPv6,
  isMulticastIp,
  isZeroIp,
  LIMITED_BROADCAST,
} from "#model/ip/index.js";
import {
  DEFAULT_RULES,
  DEFAULT_TABLE,
  LOCAL_TABLE,
  MAIN_TABLE,
  type Route,
  type RouteType,
  type Rule,
  type Scope,
} from "../host.js";
import type { LinkName } from "../identifiers.js";
import { type Draft, findLink, vrfTableIn } from "./draft.js";
import { routesAround } from "./route-rows.js";

/** A FIB lookup that the kernel makes for itself, not for a packet. */
export interface FibQuery {
  readonly address: Ip;
  /** Routes of a wider scope than this do not count. */
  readonly scope: number;
  /** Only routes by this link, or any. */
  readonly link: LinkName | null;
}

const SCOPE_NUMBERS: Readonly<Record<Scope, number>> = {
  global: 0,
  site: 200,
  link: 253,
  host: 254,
  nowhere: 255,
};

/** The kernel's number of a scope (include/uapi/linux/rtnetlink.h); a larger number is nearer. */
export function scopeNumber(scope: Scope): number {
  return SCOPE_NUMBERS[scope];
}

const NO_DEVICE: ReadonlySet<RouteType> = new Set<RouteType>([
  "blackhole",
  "unreachable",
  "prohibit",
  "throw",
]);

/** Whether the type discards packets instead of sending them somewhere (fib_props[].error in net/ipv4/fib_semantics.c). */
export function isDiscard(type: RouteType): boolean {
  return NO_DEVICE.has(type);
}

/** A look-up ends with a route, with an error that ends it for good, or with nothing. */
type Outcome = Route | "error" | null;

/**
 * One table's answer (net/ipv4/fib_trie.c, fib_table_lookup): longest prefix, then the order of the list. Without rules of its own a
 * host keeps `local` and `main` in one trie (fib_trie_unmerge), so a longer prefix of either goes first.
 */
export function lookUpTable(draft: Draft, table: number, query: FibQuery): Outcome {
  const isMerged = (table === MAIN_TABLE || table === LOCAL_TABLE) && !hasCustomRules(draft.rules);
  const tables = isMerged ? [MAIN_TABLE, LOCAL_TABLE] : [table];
  const fits = (route: Route): boolean =>
    tables.includes(route.table) &&
    route.from === undefined &&
    contains(route.destination, query.address) &&
    scopeNumber(route.scope) >= query.scope &&
    fitsLink(route, query);
  for (const near of routesAround(draft, tables, query.address)) {
    const [route] = near.filter(fits).sort(byPrecedence);
    if (route?.type === "throw") return null;
    if (route !== undefined) return isDiscard(route.type) ? "error" : route;
  }
  return null;
}

/** A discarding route has no link in IPv4. In IPv6 it is on `lo`, so a lookup for another link skips it (net/ipv6/route.c, rt6_score_route). */
function fitsLink(route: Route, { address, link }: FibQuery): boolean {
  if (isDiscard(route.type)) return !isIPv6(address) || link === null || link === "lo";
  return !route.isDead && (link === null || link === route.link);
}

function byPrecedence(a: Route, b: Route): number {
  return b.destination.length - a.destination.length || b.table - a.table || a.metric - b.metric;
}

/** The answer of all rules in their order (net/ipv4/fib_rules.c, __fib_lookup), for a packet of the host's own without a source. */
export function lookUp(draft: Draft, query: FibQuery): Outcome {
  if (!hasCustomRules(draft.rules)) {
    return lookUpTable(draft, MAIN_TABLE, query) ?? lookUpTable(draft, DEFAULT_TABLE, query);
  }
  for (const rule of draft.rules) {
    if (!matches(rule, query)) continue;
    const outcome = act(draft, rule, query);
    if (outcome !== null) return outcome;
  }
  return null;
}

function act(draft: Draft, { action }: Rule, query: FibQuery): Outcome {
  if (action.kind === "unmodelled") return null;
  if (action.kind === "l3mdev") return lookUpVrf(draft, query);
  if (action.kind !== "lookup") return "error";
  const outcome = lookUpTable(draft, action.table, query);
  const isSuppressed =
    outcome !== null &&
    outcome !== "error" &&
    action.suppressPrefixLength !== null &&
    outcome.destination.length <= action.suppressPrefixLength;
  return isSuppressed ? null : outcome;
}

/** For a lookup on a VRF itself, a route over any link counts; net/l3mdev/l3mdev.c, l3mdev_update_flow. */
function lookUpVrf(draft: Draft, query: FibQuery): Outcome {
  const link = findLink(draft, query.link);
  const table = vrfTableIn(draft, link);
  if (table === null) return null;
  return lookUpTable(draft, table, link?.type.kind === "vrf" ? { ...query, link: null } : query);
}

function matches(rule: Rule, query: FibQuery): boolean {
  const isMatch =
    (rule.from === null || contains(rule.from, familyOf(query.address).unspecified)) &&
    (rule.to === null || contains(rule.to, query.address)) &&
    (rule.incoming === null || rule.incoming === "lo") &&
    (rule.outgoing === null || rule.outgoing === query.link) &&
    (rule.mark === null || (rule.mark.value & rule.mark.mask) === 0);
  return isMatch !== rule.isInverted;
}

function hasCustomRules(rules: readonly Rule[]): boolean {
  if (rules.length !== DEFAULT_RULES.length) return true;
  return rules !== DEFAULT_RULES && JSON.stringify(rules) !== JSON.stringify(DEFAULT_RULES);
}

/** What an address is to this host by one table, `local` unless another is named (net/ipv4/fib_frontend.c, inet_addr_type_table). */
export function addressType(draft: Draft, address: Ip, table: number = LOCAL_TABLE): RouteType {
  if (isZeroIp(address) || address === LIMITED_BROADCAST) return "broadcast";
  if (isMulticastIp(address)) return "multicast";
  const found = lookUpTable(draft, table, { address, scope: 0, link: null });
  return found === null || found === "error" ? "unicast" : found.type;
}

/** Whether a link of that name is there and up. */
export function isLinkUp(draft: Draft, name: LinkName | null): boolean {
  return findLink(draft, name)?.isUp ?? false;
}
