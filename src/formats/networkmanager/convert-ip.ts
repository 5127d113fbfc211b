import { hasNoLink } from "#formats/reading/index.js";
import type { Placed } from "#formats/systemd/index.js";
import {
  type BootStep,
  inFamily,
  LOCAL_TABLE,
  linkSysctlKey,
  MAIN_TABLE,
  operation,
  type Route,
  type Source,
} from "#model/index.js";
import {
  broadcastOf,
  type Cidr,
  contains,
  defaultPrefix,
  type Family,
  familyOf,
  hostPrefix,
  IPV6,
  ipv4,
  isIPv6,
  isLinkLocalIp,
  prefix,
} from "#model/ip/index.js";
import { stepOf } from "./convert-links.js";
import type { IpSetting, ProfileRoute } from "./profile.js";
import type { ActiveProfile } from "./select.js";

/** An activation in one family, with the metric that its routes have unless they name one. */
export interface Ranked extends ActiveProfile {
  readonly family: Family;
  readonly setting: IpSetting;
  readonly metric: number;
  /** The range of metrics that it may get on other boots. */
  readonly metrics: { readonly least: number; readonly most: number };
}

/** What a profile does in one family, in this order. */
export interface IpSteps {
  /** Addresses, rules, and the routes without a gateway. */
  readonly near: readonly BootStep[];
  readonly routed: readonly PlacedRoute[];
  readonly settings: readonly BootStep[];
}

/** A route with the line that asks for it. */
export type PlacedRoute = Route & { readonly source: Source };

/** A link that shares its connection without an address of its own takes 10.42.N.1/24. IPv6 addresses are added last to first. */
export function addressesOf({ family, setting }: Ranked, shared: number): readonly Placed<Cidr>[] {
  const { addresses, method } = setting;
  if (family === IPV6) return addresses.toReversed();
  if (method.value !== "shared" || addresses.length > 0) return addresses;
  return [{ value: { address: ipv4(0x0a2a0001 + shared * 256), length: 24 }, source: method.source }];
}

/**
 * The addresses, routes and rules of one link. NetworkManager suppresses the kernel's prefix route and adds its own, with the profile's
 * metric and table. It also adds a direct route to any gateway not covered by a gatewayless route of any table or type
 * (nm-l3-config-data.c, nm_l3_config_data_add_dependent_device_routes and _onlink_routes). Rules come before routes.
 */
export function ipSteps(ranked: Ranked, addresses: readonly Placed<Cidr>[]): IpSteps {
  const { link, family, setting } = ranked;
  const { rules, forwarding } = setting;
  const connected = addresses.flatMap((address) => connectedRoute(ranked, address));
  const routes = staticRoutes(ranked);
  const direct = routes.filter(({ gateway }) => gateway === null);
  const routed = routes.filter(({ gateway }) => gateway !== null);
  const key = linkSysctlKey(link, "forwarding");
  const near = [
    ...addresses
      // The kernel has given the loopback this one.
      .filter(({ value }) => link !== "lo" || value.address !== family.loopback)
      .map(({ value: { address: ip, length }, source }) => {
        const broadcast = family !== IPV6 && length < 31 ? broadcastOf(ip, length) : null;
        const address = operation.address({
          link,
          ip,
          length,
          broadcast,
          hasNoPrefixRoute: link !== "lo",
          source,
        });
        return stepOf({ kind: "address-add", address }, source);
      }),
    ...rules.map(({ value, source }) => stepOf(inFamily({ kind: "rule-add", rule: value }, family), source)),
    ...connected.map(implicitDefaultStep),
    ...direct.map(routeStep),
    ...routed.flatMap((route) => routeToGateway(route, [...connected, ...direct])).map(implicitDefaultStep),
  ];
  const settings =
    forwarding === null ? [] : [stepOf({ kind: "sysctl", key, value: forwarding.value }, forwarding.source)];
  return { near, routed, settings };
}

/** Adds a route that a file asks for. */
export function routeStep(route: PlacedRoute): BootStep {
  return stepOf({ kind: "route-append", route }, route.source);
}

/** Adds a route that NetworkManager creates implicitly. */
export function implicitDefaultStep(route: PlacedRoute): BootStep {
  return { ...routeStep(route), habitOf: "NetworkManager" };
}

function connectedRoute(
  { link, metric, family, setting }: Ranked,
  { value, source }: Placed<Cidr>,
): PlacedRoute[] {
  if ((family !== IPV6 && value.length === 32) || value.address === IPV6.loopback || value.length === 0)
    return [];
  const destination = prefix(value.address, value.length);
  const table = setting.table ?? MAIN_TABLE;
  const given = {
    destination,
    link,
    metric,
    table,
    preferredSource: family === IPV6 ? null : value.address,
    protocol: "kernel",
  };
  return [{ ...operation.route(given), source }];
}

function staticRoutes(ranked: Ranked): readonly PlacedRoute[] {
  const { family, setting } = ranked;
  const { device } = ranked.profile;
  const plain = { type: "unicast", metric: null, table: null, scope: null, isOnlink: false } as const;
  const route = (to: Cidr, gateway: Route["gateway"], source: Source): ProfileRoute => {
    return { ...plain, destination: prefix(to.address, to.length), gateway, preferredSource: null, source };
  };
  const { gateway } = setting;
  return [
    ...(gateway === null ? [] : [route(defaultPrefix(family), gateway.value, gateway.source)]),
    ...setting.routes,
    ...(device.kind === "wireguard"
      ? device.networks
          .filter(({ value }) => familyOf(value.address) === family)
          .map(({ value, source }) => route(value, null, source))
      : []),
  ].map((each) => routeOf(ranked, each));
}

function routeOf({ link, metric, setting }: Ranked, given: ProfileRoute): PlacedRoute {
  const { scope, type, source, ...rest } = given;
  const isLocal = type === "local";
  const usualScope = given.gateway === null ? "link" : "global";
  const route = operation.route({
    ...rest,
    type,
    link: hasNoLink(type) ? null : link,
    metric: given.metric ?? metric,
    table: given.table ?? (isLocal ? LOCAL_TABLE : (setting.table ?? MAIN_TABLE)),
    protocol: "static",
  });
  return { ...route, scope: scope ?? (isLocal ? "host" : usualScope), source };
}

function routeToGateway(route: PlacedRoute, direct: readonly Route[]): readonly PlacedRoute[] {
  const { gateway } = route;
  if (gateway === null || isOnLink(route) || direct.some(({ destination }) => contains(destination, gateway)))
    return [];
  return [{ ...route, destination: hostPrefix(gateway), gateway: null, scope: "link" }];
}

/** Whether the kernel takes a route's gateway without a route to it. */
export function isOnLink({ gateway, isOnlink }: Route): boolean {
  return isOnlink || (gateway !== null && isIPv6(gateway) && isLinkLocalIp(gateway));
}
