import { wordSet } from "#formats/reading/index.js";
import {
  groupBy,
  grouped,
  MAIN_TABLE,
  type NextHop,
  operation,
  type Route,
  type Source,
} from "#model/index.js";
import { contains, formatPrefix, type Ip, ipv4, type Prefix, parseIPv4, prefix } from "#model/ip/index.js";
import { parseAddress } from "./addresses.js";
import { enabledIn, type Item, isVersion6, listOf, textOf } from "./document.js";
import { say } from "./messages.js";
import { addSteps, between, type RouterOsDevice, readValue, reportOthers } from "./router.js";
import { numberOf, RUN_TIME } from "./router-names.js";

/** An entry of `/ip route`; its distance is the metric. */
interface StaticRoute extends Pick<Route, "table" | "type" | "destination" | "metric"> {
  readonly item: Item;
}

const ROUTE_KEYS =
  wordSet(`dst-address gateway distance scope target-scope pref-src routing-table routing-mark type blackhole
  check-gateway suppress-hw-offload vrf-interface route-tag bgp-as-path bgp-atomic-aggregate bgp-communities bgp-local-pref bgp-med
  bgp-origin bgp-prepend`);

/** For `readValue`. */
export const NETWORK = [
  "a network such as `10.0.0.0/24`",
  (text: string): Prefix | null => {
    const given = parseAddress(text);
    return given && prefix(given.address, given.length);
  },
] as const;

/** The protocol of a route whose configured gateway is not its actual next hop. */
export const RECURSIVE = "recursive";

/** The active static routes, and a path for destinations that only the running router knows. */
export function convertRoutes(router: RouterOsDevice): void {
  const { document, draft } = router;
  const all = enabledIn(document, "ip route").flatMap((item) => readRoute(router, item) ?? []);
  const resolvers = all
    .filter(({ table, item }) => table === MAIN_TABLE && item.values.has("gateway"))
    .toSorted((a, b) => b.destination.length - a.destination.length || a.metric - b.metric);
  const lookup = { router, byScope: groupBy(resolvers, scopeOf), known: new Map() };
  const active = all.flatMap((route) => activate(lookup, route));
  const routes = [...joinEqual(active, isVersion6(document)), ...learntRoutes(router)];
  const late = routes.find(({ link }) => link === RUN_TIME)?.source;
  if (late !== undefined) {
    const link = operation.link({
      name: RUN_TIME,
      type: { kind: "other", name: "run time" },
      isNoArp: true,
      source: late,
    });
    addSteps(router, late, { kind: "link-add", link }, { kind: "link-up", link: RUN_TIME });
  }
  for (const route of routes) addSteps(router, route.source, { kind: "route-append", route });
  for (const same of grouped(all, destinationKey)) {
    const checked = same.find(({ item }) => /^(?:ping|arp|bfd)/.test(textOf(item, "check-gateway")));
    if (checked !== undefined && same.length > 1) draft.issues.push(say.checkedGateway(checked.item.source));
  }
}

/** A number that depends on the name alone, so that two exports of one router agree; above those that software owns. */
export function tableOf({ tables }: RouterOsDevice, name: string): number {
  if (name === "" || name === "main") return MAIN_TABLE;
  const number = 3000 + numberOf(name);
  tables.set(name, number);
  return number;
}

function destinationKey({ table, destination }: Pick<Route, "table" | "destination">): string {
  return `${table} ${formatPrefix(destination)}`;
}

function readRoute(router: RouterOsDevice, item: Item): StaticRoute | null {
  reportOthers(router, item, ROUTE_KEYS);
  const destination = readValue(router, item, ["dst-address", "0.0.0.0/0"], NETWORK);
  const metric = readValue(router, item, ["distance", "1"], between(1, 255));
  const isBlackhole = item.values.has("blackhole") && textOf(item, "blackhole") !== "no";
  const named = (["blackhole", "unreachable", "prohibit"] as const).find(
    (type) => type === textOf(item, "type"),
  );
  const table = tableOf(router, textOf(item, "routing-table") || textOf(item, "routing-mark"));
  if (destination === null || metric === null || metric === 255) return null;
  return { table, type: named ?? (isBlackhole ? "blackhole" : "unicast"), destination, metric, item };
}

interface Lookup {
  readonly router: RouterOsDevice;
  /** The routes of `main` that may lead to a gateway, the best first. */
  readonly byScope: ReadonlyMap<number, readonly StaticRoute[]>;
  readonly known: Map<StaticRoute, readonly NextHop[]>;
}

type Placed = Route & { readonly source: Source };

function activate(lookup: Lookup, entry: StaticRoute): readonly Placed[] {
  const { item, ...given } = entry;
  const { source } = item;
  const { draft, addresses } = lookup.router;
  if (given.type !== "unicast") return [{ ...operation.route({ ...given, protocol: "static" }), source }];
  const hops = hopsOf(lookup, entry);
  const late = hops.find(({ link }) => link === RUN_TIME);
  const first = late ?? hops[0];
  const written = textOf(item, "gateway");
  if (first === undefined) draft.issues.push(say.inactiveRoute(source, written));
  if (late !== undefined) draft.issues.push({ ...say.runTimeGateway(source, written), concerns: "route" });
  if (first === undefined) return [];
  const preferredSource = addresses.find(({ ip }) => ip === parseIPv4(textOf(item, "pref-src")))?.ip ?? null;
  const isWritten = first.gateway === parseIPv4(written.replace(/[%@].*/, ""));
  const several = late === undefined && hops.length > 1 ? { nextHops: hops } : {};
  const protocol = isWritten ? "static" : RECURSIVE;
  return [{ ...operation.route({ ...given, ...first, ...several, preferredSource, protocol }), source }];
}

function hopsOf(lookup: Lookup, route: StaticRoute, depth = 0): readonly NextHop[] {
  const known = lookup.known.get(route);
  if (known !== undefined || depth > MAX_HOPS) return known ?? [];
  lookup.known.set(route, []);
  const hops = listOf(route.item, "gateway")
    .flatMap((way) => resolve(lookup, route, way, depth))
    .slice(0, MAX_HOPS);
  lookup.known.set(route, hops);
  return hops;
}

const MAX_HOPS = 32;

/**
 * Resolves an interface or an address. The address is in a connected network, or reached by a route whose `scope` is within this one's
 * `target-scope`.
 */
function resolve(lookup: Lookup, route: StaticRoute, way: string, depth: number): readonly NextHop[] {
  const { interfaces, addresses, draft, document } = lookup.router;
  const [, text = "", name, table = "main"] = /^([\d.]+)(?:%([^@]+))?(?:@(.+))?$/.exec(way) ?? [];
  const gateway = parseIPv4(text);
  const on = interfaces.get(gateway === null ? way : (name ?? ""));
  if (gateway === null) return on?.isEnabled ? [{ gateway, link: on.link, isOnlink: false }] : [];
  if (table !== "main") return [{ gateway, link: RUN_TIME, isOnlink: true }];
  if (addresses.some(({ ip }) => ip === gateway)) return [];
  const [near] = addresses
    .filter(
      ({ link, ip, peer, length }) =>
        (name === undefined || link === on?.link) && contains(prefix(peer ?? ip, length), gateway),
    )
    .sort((a, b) => b.length - a.length);
  if (near !== undefined) return [{ gateway, link: near.link, isOnlink: false }];
  const behind = name === undefined ? resolveBehind(lookup, route, gateway, depth) : [];
  const mayComeLater = draft.dynamicLinks.length + document.learning.length > 0 || name !== undefined;
  return behind.length === 0 && mayComeLater ? [{ gateway, link: RUN_TIME, isOnlink: true }] : behind;
}

function scopeOf({ item }: StaticRoute): number {
  return Math.min(Number(textOf(item, "scope") || 30), 255);
}

function resolveBehind(lookup: Lookup, route: StaticRoute, gateway: Ip, depth: number): readonly NextHop[] {
  const most = Number(textOf(route.item, "target-scope") || 10);
  const hops = [...lookup.byScope]
    .flatMap(([scope, routes]) =>
      scope <= most ? routes.filter(({ destination }) => contains(destination, gateway)) : [],
    )
    .sort((a, b) => b.destination.length - a.destination.length || a.metric - b.metric)
    .map((other) => hopsOf(lookup, other, depth + 1));
  const found = hops.find(({ length }) => length > 0) ?? [];
  return found.map((hop) => (hop.gateway === null ? { ...hop, gateway, isOnlink: true } : hop));
}

/** RouterOS 7 balances traffic across routes of equal distance; 6 does so only across the gateways of one route. */
function joinEqual(routes: readonly Placed[], isOld: boolean): readonly Placed[] {
  return grouped(routes, (route) => `${destinationKey(route)} ${route.metric} ${route.type}`).flatMap(
    (same) => {
      const late = same.find(({ link }) => link === RUN_TIME);
      const first = late ?? same[0];
      const hops = same.flatMap(
        ({ nextHops, gateway, link, isOnlink }) => nextHops ?? { gateway, link, isOnlink },
      );
      const nextHops = [...new Map(hops.map((hop) => [`${hop.gateway} ${hop.link}`, hop])).values()];
      return isOld || late !== undefined || nextHops.length === 1 ? first : { ...first, nextHops };
    },
  );
}

/** Routes to the two halves of the address space outrank the default route, but no other route. */
function learntRoutes({ document, draft }: RouterOsDevice): readonly Placed[] {
  const [item] = document.learning;
  if (item === undefined) return [];
  const { source, menu } = item;
  draft.issues.push({ ...say.learntRoutes(source, menu), concerns: "route" });
  return [0, 2 ** 31].map((address) => ({
    ...operation.route({ destination: prefix(ipv4(address), 1), link: RUN_TIME, metric: 255 }),
    source,
  }));
}
