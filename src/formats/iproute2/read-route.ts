import {
  defaultRouteScope,
  isDiscard,
  type Link,
  linkName,
  type NextHop,
  ROUTE_TYPES,
  type Route,
  type Source,
} from "#model/index.js";
import { familyOf, IPV6, isMulticastIp, isOnEveryLink, parseIp, parseIpPrefix } from "#model/ip/index.js";
import { say } from "./messages.js";
import { nameProtocol } from "./numeric-names.js";
import { readIp, readScope } from "./read-address.js";
import type { FolderReading } from "./reading.js";
import type { RawRoute } from "./schema.js";
import type { TableNames } from "./table-names.js";

interface Place {
  readonly tables: TableNames;
  readonly links: readonly Link[];
  readonly source: Source;
}

/** The routes of all tables, in order, which must be in the family of the reading. Unmodelled features are reported. */
export function readRoutes(reading: FolderReading, raw: readonly RawRoute[], given: Place): Route[] {
  return raw.flatMap((route) =>
    reading.family === IPV6 ? readRows(reading, route, given) : (readRoute(reading, route, given) ?? []),
  );
}

/** An IPv6 route as `Ipv6Stack` has it. The kernel prints `dev lo` for one that discards, and no scopes. */
function readRows(reading: FolderReading, raw: RawRoute, given: Place): Route[] {
  if (raw.type === "multicast" || raw.type === "anycast") return [];
  const from = raw.from === undefined ? undefined : parseIpPrefix(raw.from, IPV6);
  if (from === null || (from !== undefined && familyOf(from.address) !== IPV6)) {
    reading.unmodelled.push(say.sourceRoute(given.source, raw.dst, raw.from ?? ""));
    return [];
  }
  return (raw.nexthops.length === 0 ? [raw] : raw.nexthops).flatMap((hop) => {
    // Routers advertise only link-local gateways; RFC 4861, 6.1.2. Another hop is a static route that the kernel has joined to theirs.
    const isJoined = isAdvertised(raw) && hop !== raw && !isOnEveryLink(parseIp(hop.gateway ?? "fe80::"));
    const own = isJoined ? { ...raw, protocol: "static", metrics: [], pref: "medium" } : raw;
    const route = readRoute(reading, { ...own, nexthops: [hop] }, given);
    if (route === null || isMulticastIp(route.destination.address)) return [];
    const { type, gateway, link } = route;
    if (link === null && type === "unicast") reading.unmodelled.push(say.noNextHop(given.source, raw.dst));
    return {
      ...route,
      ...(from !== undefined && from.length > 0 && { from }),
      scope: defaultRouteScope(type, gateway !== null),
      link: isDiscard(type) ? null : link,
    };
  });
}

function isAdvertised({ protocol }: RawRoute): boolean {
  return nameProtocol(protocol) === "ra";
}

/** `default` stands for both families: the gateway, or `pref`, which only IPv6 has, tells them apart. */
export function isIpv6Route(route: RawRoute): boolean {
  return (
    route.dst.includes(":") ||
    (route.pref ?? route.from) !== undefined ||
    (route.gateway ?? "").includes(":") ||
    (route.prefsrc ?? "").includes(":") ||
    (route.dst === "default" && route.nexthops.some((hop) => (hop.gateway ?? "").includes(":")))
  );
}

function readRoute(reading: FolderReading, raw: RawRoute, place: Place): Route | null {
  const { tables, source } = place;
  const destination = parseIpPrefix(raw.dst, reading.family);
  if (destination === null || familyOf(destination.address) !== reading.family) {
    const { name } = reading.family;
    reading.errors.push(
      say.badValue(source, `\`default\`, an ${name} address or an ${name} prefix`, raw.dst),
    );
    return null;
  }
  if (!isModelled(reading, raw, place)) return null;
  const type = ROUTE_TYPES.find((known) => known === raw.type);
  if (type === undefined) {
    reading.unmodelled.push(say.routeType(source, raw.dst, raw.type));
    return null;
  }
  const hop = raw.nexthops[0] ?? raw;
  const dev = hop.dev ?? raw.dev;
  const isSeveral = raw.nexthops.length > 1;
  return {
    table: tables.numberOf(raw.table ?? defaultTable(raw.type)),
    type,
    destination,
    gateway: readIp(reading, hop.gateway, source),
    link: dev === undefined ? null : linkName(dev),
    metric: raw.metric,
    scope: readScope(reading, raw.scope, source),
    preferredSource: readIp(reading, raw.prefsrc, source),
    isOnlink: hop.flags.includes("onlink"),
    ...(isSeveral ? { nextHops: raw.nexthops.map((each) => readHop(reading, each, source)) } : {}),
    isDead: [hop, ...raw.nexthops].every((each) => each.flags.includes("dead")),
    ...readOptions(raw),
    protocol: raw.protocol,
    source,
  };
}

/** The number of an advertised route's nexthop object is an accident of its daemon. */
function readOptions(raw: RawRoute): Pick<Route, "options"> {
  const { metrics, flow } = raw;
  const nhid = isAdvertised(raw) ? undefined : raw.nhid;
  const pref = raw.pref === "medium" ? undefined : raw.pref;
  if (metrics.length === 0 && (nhid ?? flow ?? pref) === undefined) return {};
  const options = [...metrics, { nhid, realms: flow, pref }]
    .flatMap((each) => Object.entries(each ?? {}))
    .filter(([, value]) => value !== undefined)
    .map(([name, value]) => [
      name,
      typeof value === "object" ? Object.values(value ?? {}).join("/") : String(value),
    ]);
  return options.length === 0 ? {} : { options: Object.fromEntries(options) };
}

/** Reports what the model omits. @returns false if the entire route must be omitted. */
function isModelled(reading: FolderReading, raw: RawRoute, { links, source }: Place): boolean {
  if (raw.encap !== undefined) reading.unmodelled.push(say.encapsulation(source, raw.dst, raw.encap));
  if (raw.metrics.length > 0 && !isAdvertised(raw) && !repeatsLinkMtu(raw, links))
    reading.notes.push(say.routeMetrics(source, raw.dst));
  if (raw.tos !== undefined && Number(raw.tos) !== 0) {
    reading.notes.push(say.routeTos(source, raw.dst, raw.tos));
    return false;
  }
  if ([raw, ...raw.nexthops].some(({ via }) => via !== undefined)) {
    reading.unmodelled.push(say.ipv6NextHop(source, raw.dst));
    return false;
  }
  return true;
}

/** Such a metric changes nothing for any packet. Calico's Felix writes it into each route over its tunnel. */
function repeatsLinkMtu(raw: RawRoute, links: readonly Link[]): boolean {
  const stated = raw.metrics.flatMap((each) => Object.entries(each ?? {}));
  const mtus = (raw.nexthops.length === 0 ? [raw] : raw.nexthops).map(
    ({ dev = raw.dev }) => links.find(({ name }) => name === dev)?.mtu,
  );
  return stated.every(([name, value]) => name === "mtu" && mtus.every((mtu) => mtu === Number(value)));
}

function readHop(reading: FolderReading, hop: RawRoute["nexthops"][number], source: Source): NextHop {
  return {
    gateway: readIp(reading, hop.gateway, source),
    link: hop.dev === undefined ? null : linkName(hop.dev),
    isOnlink: hop.flags.includes("onlink"),
  };
}

/** `ip route show` omits the table if it is the default for the route's type. */
function defaultTable(type: string): string {
  return type === "local" || type === "broadcast" || type === "anycast" ? "local" : "main";
}
