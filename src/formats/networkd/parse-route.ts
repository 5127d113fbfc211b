import { ipv6SettingOf, MAX_U32, parseRouteType, parseTableName } from "#formats/reading/index.js";
import { type DeclaredIpv6, type DeclaredRoute, ipv6Gateway, type Placed } from "#formats/systemd/index.js";
import { DEFAULT_PREFIX, formatPrefix, type IPv4, ipv4, parseIPv4, parsePrefix, prefix } from "#ip/index.js";
import { ROUTE_TYPES, readIpv6Route, routeMtuIssue } from "#model/index.js";
import { ROUTE_KEYS } from "./known-keys.js";
import { networkdIssue } from "./messages.js";
import { readScope } from "./parse-address.js";
import {
  closeSettings,
  type Settings,
  takeAll,
  takeBoolean,
  takeNumber,
  takeParsed,
  takeText,
} from "./settings.js";

/** Reads the `Gateway=` lines of `[Network]`: default routes. */
export function parseNetworkGateways(
  network: Settings | null,
  ipv6: DeclaredIpv6[],
): readonly DeclaredRoute[] {
  return takeAll(network, "Gateway").flatMap(({ value, source }) => {
    const gateway = parseIPv4(value);
    if (gateway !== null) return [{ destination: DEFAULT_PREFIX, gateway, source }];
    if (value.includes(":")) ipv6.push(ipv6Gateway({ value, source }));
    else if (value.startsWith("_"))
      network?.issues.push(networkdIssue("route-gateway-keyword", source, value));
    else network?.issues.push(networkdIssue("wrong-value", source, "an address", "Gateway", value));
    return [];
  });
}

/** 169.254.0.0/16, and the metric that networkd gives its route; RFC 3927, networkd-route.h (IPV4LL_ROUTE_METRIC). */
const LINK_LOCAL = { destination: prefix(ipv4(0xa9fe0000), 16), metric: 2048 };

/** Reads `DefaultRouteOnDevice=` and `IPv4LLRoute=`: routes without a gateway. */
export function parseDeviceRoutes(network: Settings | null): readonly DeclaredRoute[] {
  const onDevice = takeBoolean(network, "DefaultRouteOnDevice");
  const linkLocal = takeBoolean(network, "IPv4LLRoute");
  const routes: DeclaredRoute[] = [];
  if (onDevice?.value === true) {
    routes.push({ destination: DEFAULT_PREFIX, source: onDevice.source });
  }
  if (linkLocal?.value === true) routes.push({ ...LINK_LOCAL, source: linkLocal.source });
  return routes;
}

/** Reads one `[Route]` section; an IPv6 route goes to `ipv6` and gives null, as does one that networkd ignores. */
export function parseRouteSection(settings: Settings, ipv6: DeclaredIpv6[]): DeclaredRoute | null {
  if (takeIpv6Route(settings, ipv6) || reportNamedTable(settings)) return null;
  const destination = takeParsed(settings, "Destination", "an IPv4 network", parsePrefix);
  const hop = readFirstHop(settings);
  const gateway = takeGateway(settings);
  const route: DeclaredRoute = {
    destination: destination?.value ?? DEFAULT_PREFIX,
    gateway: gateway ?? hop?.gateway ?? null,
    viaLink: gateway === null ? (hop?.link ?? null) : null,
    isOnlink:
      (takeBoolean(settings, "GatewayOnLink") ?? takeBoolean(settings, "GatewayOnlink"))?.value ?? false,
    metric: takeNumber(settings, "Metric", 0, MAX_U32)?.value ?? 0,
    table: takeParsed(settings, "Table", TABLE, readTable)?.value ?? null,
    scope: takeParsed(settings, "Scope", "a scope such as `global` or `link`", readScope)?.value ?? null,
    type:
      takeParsed(settings, "Type", `one of \`${ROUTE_TYPES.join("`, `")}\``, parseRouteType)?.value ??
      "unicast",
    preferredSource: takeParsed(settings, "PreferredSource", "an IPv4 address", parseIPv4)?.value ?? null,
    source: settings.source,
  };
  const mtu = takeText(settings, "MTUBytes");
  if (mtu !== null) settings.issues.push(routeMtuIssue("networkd", mtu.value, mtu.source));
  closeSettings(settings, ROUTE_KEYS);
  reportMultipath(settings, route, hop);
  return isUsable(settings, route) ? route : null;
}

function takeIpv6Route(settings: Settings, ipv6: DeclaredIpv6[]): boolean {
  const last = (key: string): string | null =>
    settings.entries.findLast((entry) => entry.key === key)?.value ?? null;
  const [destination, gateway] = [last("Destination"), last("Gateway")];
  const given = [destination, gateway, last("PreferredSource"), last("Source")];
  if (!given.some((text) => text?.includes(":") === true)) return false;
  const text = [destination ?? "default", ...(gateway ? ["via", gateway] : [])].join(" ");
  const route = readPlainRoute(settings, { destination, gateway });
  const { source } = settings;
  ipv6.push({ kind: "route", text, source, ...ipv6SettingOf(route) });
  return true;
}

/** The keys of an IPv6 route that are set in the kernel as they are written; with another one only networkd knows what it does. */
const PLAIN_IPV6: ReadonlySet<string> = new Set([
  "Destination",
  "Gateway",
  "GatewayOnLink",
  "GatewayOnlink",
  "Metric",
  "Table",
]);

function readPlainRoute(
  settings: Settings,
  ends: { readonly destination: string | null; readonly gateway: string | null },
): ReturnType<typeof readIpv6Route> {
  if (!settings.entries.every(({ key }) => PLAIN_IPV6.has(key)) || namedTable(settings) !== null) return null;
  const isOnlink = takeBoolean(settings, "GatewayOnLink") ?? takeBoolean(settings, "GatewayOnlink");
  return readIpv6Route({
    ...ends,
    metric: takeNumber(settings, "Metric", 0, MAX_U32)?.value ?? null,
    table: takeParsed(settings, "Table", TABLE, readTable)?.value ?? null,
    isOnlink: isOnlink?.value ?? false,
    protocol: "static",
  });
}

const TABLE = "a table number, or `main`, `default` or `local`";

/** Reports a table whose name only `RouteTable=` of networkd.conf(5) explains; gives whether the section has one. */
export function reportNamedTable(settings: Settings): boolean {
  const table = namedTable(settings);
  if (table !== null)
    settings.issues.push(
      networkdIssue("unmodelled-key", table.source, settings.section, `Table=${table.value}`),
    );
  return table !== null;
}

function namedTable(settings: Settings): Placed<string> | null {
  const table = takeText(settings, "Table");
  return table !== null && /^[a-z]/i.test(table.value) && readTable(table.value) === null ? table : null;
}

/** Reads a routing table by number or by the names that networkd has itself. */
export function readTable(text: string): number | null {
  if (/^\d{1,10}$/.test(text)) return Number(text) > 0 && Number(text) <= MAX_U32 ? Number(text) : null;
  return parseTableName(text);
}

function takeGateway(settings: Settings): IPv4 | null {
  const text = takeText(settings, "Gateway");
  if (text === null || /^_/.test(text.value)) return null;
  return takeParsed(settings, "Gateway", "an address", parseIPv4)?.value ?? null;
}

/** A route is left out where networkd leaves it out: neither destination nor gateway, or a value of them that it cannot read. */
function isUsable(settings: Settings, route: DeclaredRoute): boolean {
  const destination = takeText(settings, "Destination");
  const gateway = takeText(settings, "Gateway");
  if (gateway !== null && /^_/.test(gateway.value)) {
    settings.issues.push(networkdIssue("route-gateway-keyword", gateway.source, gateway.value));
    return false;
  }
  if (destination === null && route.gateway === null && gateway === null) {
    settings.issues.push(networkdIssue("missing-key", settings.source, "Destination", "Route"));
    return false;
  }
  const isReadable = destination === null || parsePrefix(destination.value) !== null;
  return isReadable && (gateway === null || route.gateway !== null);
}

interface Hop {
  readonly gateway: IPv4 | null;
  readonly link: string | null;
}

function readFirstHop(settings: Settings): Hop | null {
  const first = takeAll(settings, "MultiPathRoute")[0];
  if (first === undefined) return null;
  const match = /^([^@\s]+)(?:@(\S+))?(?:\s+\d+)?$/.exec(first.value);
  return { gateway: parseIPv4(match?.[1] ?? ""), link: match?.[2] ?? null };
}

function reportMultipath(settings: Settings, route: DeclaredRoute, hop: Hop | null): void {
  const hops = takeAll(settings, "MultiPathRoute");
  const first = hops[0];
  if (first === undefined || hop === null) return;
  const found = hops.map(({ value }) => value).join(", ");
  settings.issues.push(networkdIssue("multipath", first.source, formatPrefix(route.destination), found));
}
