import {
  familyOfText,
  hasNoLink,
  onlyIn,
  parseNetworkText,
  parseUnsigned,
  readIn,
} from "#formats/reading/index.js";
import type { DeclaredRoute } from "#formats/systemd/index.js";
import { linkName, type NextHop, ROUTE_TYPES, routeMtuIssue } from "#model/index.js";
import {
  DEFAULT_PREFIX,
  defaultPrefix,
  type Family,
  familyOf,
  formatPrefix,
  IPV6,
  type Ip,
  ipv4,
  isZeroIp,
  parseIp,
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
  readonly fixed: DeclaredRoute[];
  /** Routes via a lease's router. */
  readonly leased: DeclaredRoute[];
}

/**
 * Reads `Gateway=` in `[Network]` and the `[Route]` sections; a section with an invalid value is dropped entirely.
 *
 * @param hasAddress without a static address in the file, networkd treats its gateways as on-link (route_section_verify).
 */
export function parseRoutes(file: OpenFile, hasAddress: boolean): Routes {
  const found: Routes = { fixed: [], leased: [] };
  for (const settings of listSections(file, "Route", "Gateway")) {
    const gateway = takeText(settings, "Gateway")?.value ?? "";
    const family = gateway === "_ipv6ra" ? IPV6 : familyOfRoute(settings);
    const route = readIn(family, file.issues, () => parseRoute(settings, family, hasAddress));
    if (route !== null) found[isLeased(gateway) ? "leased" : "fixed"].push(route);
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
  return gateway === "_dhcp4" || gateway === "_dhcp" || gateway === "_ipv6ra";
}

/** The destination determines the family: an IPv4 route may have an IPv6 gateway. */
function familyOfRoute(settings: Settings): Family {
  const keys = ["Destination", "PreferredSource", "Source", "Gateway", "MultiPathRoute"];
  const first = keys.map((key) => takeText(settings, key)).find((text) => text !== null);
  return familyOfText(first?.value ?? "");
}

function takeOnlink(settings: Settings): boolean | null {
  const [newer, older] = [takeBoolean(settings, "GatewayOnLink"), takeBoolean(settings, "GatewayOnlink")];
  return (newer ?? older)?.value ?? null;
}

function parseRoute(settings: Settings, family: Family, hasAddress: boolean): DeclaredRoute | null {
  const gateway = takeGateway(settings, family);
  const route: DeclaredRoute = {
    destination:
      takeParsed(settings, "Destination", `an ${family.name} network`, parseNetworkText)?.value ??
      defaultPrefix(family),
    gateway,
    isOnlink: takeOnlink(settings) ?? (gateway !== null && !hasAddress),
    metric: takeNumber(settings, "Metric")?.value ?? 0,
    table: takeTable(settings, "Table")?.value ?? null,
    scope: takeParsed(settings, "Scope", "a scope such as `global` or `link`", readScope)?.value ?? null,
    type: takeChoice(settings, "Type", ROUTE_TYPES)?.value ?? "unicast",
    protocol:
      takeParsed(settings, "Protocol", "a protocol such as `static`", readProtocol)?.value ?? "static",
    preferredSource: unlessZero(
      takeParsed(settings, "PreferredSource", `an ${family.name} address`, onlyIn(family, parseIp))?.value,
    ),
    source: settings.source,
  };
  const whole = withHops(route, settings);
  takeSource(settings, family);
  const mtu = takeText(settings, "MTUBytes");
  if (mtu !== null) settings.issues.push(routeMtuIssue("networkd", mtu.value, mtu.source));
  closeSettings(settings, ROUTE_KEYS);
  return isUsable(settings, whole) ? whole : null;
}

/** An IPv6 route may be for some sources only. The kernel ignores that for IPv4, but networkd still needs a valid network. */
function takeSource(settings: Settings, family: Family): void {
  const from = takeParsed(settings, "Source", `an ${family.name} network`, onlyIn(family, parseNetworkText));
  if (family === IPV6 && from !== null && from.value.length > 0)
    settings.issues.push(say.unmodelledKey(from.source, "Route", "Source"));
}

function takeGateway(settings: Settings, family: Family): Ip | null {
  const text = takeText(settings, "Gateway");
  if (text === null || isLeased(text.value)) return null;
  if (family !== IPV6 && text.value.includes(":")) {
    settings.refused.add("Gateway");
    settings.issues.push(say.unmodelledKey(text.source, "Route", `Gateway=${text.value}`));
    return null;
  }
  return unlessZero(takeParsed(settings, "Gateway", "an address", onlyIn(family, parseIp))?.value);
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
  const number = parseUnsigned(text);
  if (number === null) return [...PROTOCOLS.values()].find((name) => name === text) ?? null;
  return number > 255 ? null : (PROTOCOLS.get(number) ?? String(number));
}

function withHops(route: DeclaredRoute, settings: Settings): DeclaredRoute {
  const family = familyOf(route.destination.address);
  const hops = takeList(
    settings,
    "MultiPathRoute",
    `an ${family.name} next hop as \`ADDRESS[@INTERFACE] [WEIGHT]\``,
    onlyIn(family, readHop),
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
  const gateway = parseIp(address);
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
