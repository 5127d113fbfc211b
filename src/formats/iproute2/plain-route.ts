import { wordSet } from "#formats/reading/index.js";
import { ROUTE_TYPES } from "#model/index.js";
import { say } from "./messages.js";
import { nameRouteType } from "./numeric-names.js";
import { linesOf, parseNumber, type WordCursor, wordsOf } from "./plain-words.js";
import { isIpv6Route } from "./read-route.js";
import type { FolderReading } from "./reading.js";
import { type RawRoute, type RawRule, routeSchema, ruleSchema } from "./schema.js";

const TYPES: ReadonlySet<string> = new Set(ROUTE_TYPES);

/** Flags that take no value. */
const FLAGS: ReadonlySet<string> = new Set(["onlink", "dead", "linkdown", "pervasive", "offload"]);

/** Words of a route whose value is kept, by the name that `ip -j` gives them. */
const KEPT: ReadonlyMap<string, string> = new Map([
  ["via", "gateway"],
  ["dev", "dev"],
  ["table", "table"],
  ["proto", "protocol"],
  ["scope", "scope"],
  ["src", "prefsrc"],
  ["tos", "tos"],
  ["pref", "pref"],
  ["from", "from"],
  ["encap", "encap"],
  ["nhid", "nhid"],
  ["realm", "flow"],
  ["realms", "flow"],
]);

/** Route keywords whose value describes the path, not the route; each is one of the route's metrics. */
const PATH_METRICS: ReadonlySet<string> =
  wordSet(`mtu advmss window rtt rttvar ssthresh cwnd reordering hoplimit initcwnd
  initrwnd features rto_min quickack congctl fastopen_no_cookie`);

/** Routes that are held as words at one time. */
const BATCH = 10_000;

/** Reads the plain output of `ip route show [table all]` as what `ip -j` would have printed, in batches; null after a wrong line. */
export function* parsePlainRoutes(
  reading: FolderReading,
  file: string,
  text: string,
): Generator<readonly RawRoute[] | null> {
  const routes: RawRoute[] = [];
  let current: Record<string, unknown> | null = null;
  for (const { line, source } of linesOf(file, text)) {
    const words = wordsOf(line);
    if (words.peek() === "nexthop" && current !== null) {
      addHop(current, words);
      routes.pop();
    } else {
      current = parseRoute(words);
      if (routes.length >= BATCH) yield routes.splice(0);
    }
    const parsed = routeSchema.safeParse(current);
    if (!parsed.success) {
      reading.errors.push(say.badLine(source, "`ip route show` output", line.trim().slice(0, 80)));
      return yield null;
    }
    routes.push(withFamily(parsed.data, routes.at(-1)));
  }
  yield routes;
}

/** busybox prints no `pref`, which tells the families of `default dev wg0` apart. IPv6 comes last, with metrics and without scopes. */
function withFamily(route: RawRoute, previous: RawRoute | undefined): RawRoute {
  const { dst, gateway, prefsrc, pref, scope, metric, nexthops } = route;
  const isOpen = dst === "default" && (gateway ?? prefsrc ?? pref ?? nexthops[0]) === undefined;
  const isAmongIpv6 =
    previous !== undefined &&
    (previous.type === "broadcast" ? route.type === "unicast" : isIpv6Route(previous));
  return isOpen && scope === "global" && metric > 0 && isAmongIpv6 ? { ...route, pref: "medium" } : route;
}

function addHop(route: Record<string, unknown>, words: WordCursor): void {
  words.take();
  const hops = Array.isArray(route["nexthops"]) ? route["nexthops"] : [];
  route["nexthops"] = [...hops, readPairs(words)];
}

function parseRoute(words: WordCursor): Record<string, unknown> {
  const type = TYPES.has(nameRouteType(words.peek())) ? words.take() : "unicast";
  const dst = words.take();
  return { type, dst, ...readPairs(words) };
}

function readPairs(words: WordCursor): Record<string, unknown> {
  const flags: string[] = [];
  const metrics: unknown[] = [];
  const route: Record<string, unknown> = { flags, metrics };
  while (words.peek() !== "") {
    const key = words.take();
    const kept = KEPT.get(key);
    if (FLAGS.has(key)) flags.push(key);
    else if (PATH_METRICS.has(key)) metrics.push({ [key]: words.take() });
    else if (key === "metric") route["metric"] = parseNumber(words.take());
    else if (key === "via" && words.peek() === "inet6")
      route["via"] = { family: words.take(), host: words.take() };
    else if (kept !== undefined) route[kept] = words.take();
  }
  return route;
}

/** Reads a line of `ip rule show` as what `ip -j rule show` would have printed; null for any other line. */
export function parsePlainRule(line: string): RawRule | null {
  const match = /^(\d+):\s+(.*)$/.exec(line.trim());
  return match && ruleSchema.parse({ priority: Number(match[1]), ...parseRule(wordsOf(match[2] ?? "")) });
}

const RULE_KEYS: ReadonlyMap<string, string> = new Map([
  ["from", "src"],
  ["to", "dst"],
  ["iif", "iif"],
  ["oif", "oif"],
  ["fwmark", "fwmark"],
  ["proto", "protocol"],
  ["lookup", "table"],
  ["table", "table"],
]);

function parseRule(words: WordCursor): Record<string, unknown> {
  const rule: Record<string, unknown> = {};
  while (words.peek() !== "") {
    const key = nameRouteType(words.take());
    const kept = RULE_KEYS.get(key);
    if (key === "not") rule["not"] = null;
    else if (key === "suppress_prefixlength") rule["suppress_prefixlen"] = Number(words.take());
    else if (key === "blackhole" || key === "unreachable" || key === "prohibit") rule["action"] = key;
    else if (key === "lookup" && words.peek() === "[l3mdev-table]") rule["l3mdev"] = words.take();
    else if (key === "[detached]") continue;
    else rule[kept ?? key] = words.take();
  }
  return rule;
}
