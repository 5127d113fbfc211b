import { hasNoLink, ipv6SettingOf } from "#formats/reading/index.js";
import { type DeclaredIpv6, type DeclaredRoute, ipv6Gateway } from "#formats/systemd/index.js";
import { linkName, type NextHop, ROUTE_TYPES, readIpv6Route, routeMtuIssue } from "#model/index.js";
import {
  DEFAULT_PREFIX,
  formatPrefix,
  type Ip,
  ipv4,
  isZeroIp,
  parseIPv4,
  parsePrefix,
  prefix,
} from "#model/ip/index.js";
import { ROUTE_KEYS } from "./known-keys.js";
import { listSections } from "./list-sections.js";
import { say } from "./messages.js";
import { readScope } from "./parse-address.js";
import { takeTable } from "./parse-table.js";
import {
  closeSettings,
  type OpenFile,
  readNumber,
  type Settings,
  takeBoolean,
  takeChoice,
  takeList,
  takeNumber,
  takeParsed,
  takeText,
} from "./settings.js";

/** The routes of a file. */
export interface Routes {
  readonly ipv4: DeclaredRoute[];
  /** Routes via a lease's router. */
  readonly leased: DeclaredRoute[];
  readonly ipv6: DeclaredIpv6[];
}

/**
 * Reads `Gateway=` in `[Network]` and the `[Route]` sections; a section with an invalid value is dropped entirely.
 *
 * @param hasAddress without a static address in the file, networkd treats its gateways as on-link (route_section_verify).
 */
export function parseRoutes(file: OpenFile, hasAddress: boolean): Routes {
  const found: Routes = { ipv4: [], leased: [], ipv6: [] };
  for (const settings of listSections(file, "Route", "Gateway")) {
    const gateway = takeText(settings, "Gateway")?.value ?? "";
    if (gateway === "_ipv6ra") continue;
    if (isOfIpv6(settings)) {
      found.ipv6.push(ipv6Route(settings));
    } else {
      const route = parseIpv4Route(settings, hasAddress);
      if (route !== null) found[isLeased(gateway) ? "leased" : "ipv4"].push(route);
    }
  }
  return found;
}

/** 169.254.0.0/16, and the metric that networkd gives its route; RFC 3927, networkd-route.h (IPV4LL_ROUTE_METRIC). */
export const LINK_LOCAL = { destination: prefix(ipv4(0xa9fe0000), 16), metric: 2048 };

/** Reads `DefaultRouteOnDevice=` and `IPv4LLRoute=`: routes without a gateway. */
export function parseDeviceRoutes(network: Settings | null): readonly DeclaredRoute[] {
  const onDevice = takeBoolean(network, "DefaultRouteOnDevice");
  const linkLocal = takeBoolean(network, "IPv4LLRoute");
  return [
    ...(onDevice?.value === true ? [{ destination: DEFAULT_PREFIX, source: onDevice.source }] : []),
    ...(linkLocal?.value === true ? [{ ...LINK_LOCAL, source: linkLocal.source }] : []),
  ];
}

function isLeased(gateway: string): boolean {
  return gateway === "_dhcp4" || gateway === "_dhcp";
}

/** The destination determines the family: an IPv4 route may have an IPv6 gateway. */
function isOfIpv6(settings: Settings): boolean {
  const keys = ["Destination", "PreferredSource", "Source", "Gateway", "MultiPathRoute"];
  const first = keys.map((key) => takeText(settings, key)).find((text) => text !== null);
  return first?.value.includes(":") === true;
}

/** IPv6 route keys that reach the kernel as written; with any other key, the effect depends on networkd. */
const PLAIN_IPV6: ReadonlySet<string> = new Set([
  "Destination",
  "Gateway",
  "GatewayOnLink",
  "GatewayOnlink",
  "Metric",
  "Table",
]);

function ipv6Route(given: Settings): DeclaredIpv6 {
  const settings: Settings = { ...given, issues: [] };
  const destination = takeText(settings, "Destination")?.value ?? null;
  const gateway = takeText(settings, "Gateway");
  if (settings.section === "Network" && gateway !== null) return ipv6Gateway(gateway);
  const route = readIpv6Route({
    destination,
    gateway: gateway?.value ?? null,
    metric: takeNumber(settings, "Metric")?.value ?? null,
    table: takeTable(settings, "Table")?.value ?? null,
    isOnlink: takeOnlink(settings) ?? false,
    protocol: "static",
  });
  given.issues.push(...settings.issues.filter(({ severity }) => severity === "error"));
  const isPlain = settings.refused.size === 0 && settings.entries.every(({ key }) => PLAIN_IPV6.has(key));
  const text = [destination ?? "default", ...(gateway === null ? [] : ["via", gateway.value])].join(" ");
  return { kind: "route", text, source: settings.source, ...ipv6SettingOf(isPlain ? route : null) };
}

function takeOnlink(settings: Settings): boolean | null {
  const [newer, older] = [takeBoolean(settings, "GatewayOnLink"), takeBoolean(settings, "GatewayOnlink")];
  return (newer ?? older)?.value ?? null;
}

function parseIpv4Route(settings: Settings, hasAddress: boolean): DeclaredRoute | null {
  const gateway = takeGateway(settings);
  const route: DeclaredRoute = {
    destination: takeParsed(settings, "Destination", "an IPv4 network", parsePrefix)?.value ?? DEFAULT_PREFIX,
    gateway,
    isOnlink: takeOnlink(settings) ?? (gateway !== null && !hasAddress),
    metric: takeNumber(settings, "Metric")?.value ?? 0,
    table: takeTable(settings, "Table")?.value ?? null,
    scope: takeParsed(settings, "Scope", "a scope such as `global` or `link`", readScope)?.value ?? null,
    type: takeChoice(settings, "Type", ROUTE_TYPES)?.value ?? "unicast",
    protocol:
      takeParsed(settings, "Protocol", "a protocol such as `static`", readProtocol)?.value ?? "static",
    preferredSource: unlessZero(takeParsed(settings, "PreferredSource", "an IPv4 address", parseIPv4)?.value),
    source: settings.source,
  };
  const whole = withHops(route, settings);
  const mtu = takeText(settings, "MTUBytes");
  if (mtu !== null) settings.issues.push(routeMtuIssue("networkd", mtu.value, mtu.source));
  closeSettings(settings, ROUTE_KEYS);
  return isUsable(settings, whole) ? whole : null;
}

function takeGateway(settings: Settings): Ip | null {
  const text = takeText(settings, "Gateway");
  if (text === null || isLeased(text.value)) return null;
  if (text.value.includes(":")) {
    settings.refused.add("Gateway");
    settings.issues.push(say.unmodelledKey(text.source, "Route", `Gateway=${text.value}`));
    return null;
  }
  return unlessZero(takeParsed(settings, "Gateway", "an address", parseIPv4)?.value);
}

function unlessZero(address: Ip | undefined): Ip | null {
  return address === undefined || isZeroIp(address) ? null : address;
}

/** /etc/iproute2/rt_protos. */
const PROTOCOLS: ReadonlyMap<number, string> = new Map([
  [2, "kernel"],
  [3, "boot"],
  [4, "static"],
  [9, "ra"],
  [16, "dhcp"],
]);

function readProtocol(text: string): string | null {
  const number = readNumber(text);
  if (number === null) return [...PROTOCOLS.values()].find((name) => name === text) ?? null;
  return number > 255 ? null : (PROTOCOLS.get(number) ?? String(number));
}

function withHops(route: DeclaredRoute, settings: Settings): DeclaredRoute {
  const hops = takeList(
    settings,
    "MultiPathRoute",
    "an IPv4 next hop as `ADDRESS[@INTERFACE] [WEIGHT]`",
    readHop,
  );
  const [first, second] = hops;
  if (first === undefined) return route;
  const byFirst = { ...route, gateway: first.value.gateway, viaLink: first.value.link };
  if (second === undefined) return byFirst;
  const issue = say.multipath(first.source, formatPrefix(route.destination), hops.length);
  settings.issues.push({ ...issue, concerns: "route" });
  return { ...byFirst, nextHops: hops.map(({ value }) => value) };
}

function readHop(text: string): NextHop | null {
  const [, address = "", link] = /^([^@\s]+)(?:@(\S+))?(?:\s+\d+)?$/.exec(text) ?? [];
  const gateway = parseIPv4(address);
  return gateway === null
    ? null
    : { gateway, link: link === undefined ? null : linkName(link), isOnlink: false };
}

/** One of a route's addresses must determine its family, and a reject route cannot have a gateway. */
function isUsable(settings: Settings, { type = "unicast", gateway = null, source }: DeclaredRoute): boolean {
  if (settings.refused.size > 0) return false;
  if (gateway !== null && hasNoLink(type)) {
    settings.issues.push(say.needlessGateway(source, type));
    return false;
  }
  const keys = ["Destination", "Gateway", "PreferredSource", "Source", "MultiPathRoute"];
  if (keys.some((key) => takeText(settings, key) !== null)) return true;
  settings.issues.push(say.missingKey(source, "Destination", "Route"));
  return false;
}
