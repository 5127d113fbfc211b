import { type EditedRoute, statedMetric, stepsOfLink } from "#formats/editing/index.js";
import { type BootStep, bareOperation, type HostConfiguration, linkName, memoized } from "#model/index.js";
import { type Cidr, type Family, formatIp, formatPrefix, IPV4, isIPv6 } from "#model/ip/index.js";
import { writeString } from "./edit-insert.js";

/** The options with which the modules configure a link: those of `networking`, or those of a systemd-networkd unit. */
export interface LinkOptions {
  readonly isNetworkd: boolean;
  /** Without a static address, networkd takes an IPv4 gateway to be on-link unless it is told otherwise. */
  readonly impliesOnlink: boolean;
  /** The set that holds them. */
  readonly base: readonly string[];
  readonly addresses: readonly string[];
  readonly routes: readonly string[];
  readonly mtu: readonly string[];
}

const UNITS: readonly string[] = ["systemd", "network", "networks"];

/** Finds which options the modules use for a link, by the unit of its steps. */
export function linkOptions(
  configuration: HostConfiguration,
  link: string,
  family: Family = IPV4,
): LinkOptions {
  const steps = stepsOfLink(configuration, linkName(link));
  const unit = findUnitName(steps);
  const base = unit === null ? ["networking", "interfaces", link] : [...UNITS, unit];
  const isNetworkd = unit !== null;
  return {
    isNetworkd,
    impliesOnlink: isNetworkd && family === IPV4 && !hasAddress(steps),
    base,
    addresses: isNetworkd ? [...base, "address"] : [...base, family.name.toLowerCase(), "addresses"],
    routes: isNetworkd ? [...base, "routes"] : [...base, family.name.toLowerCase(), "routes"],
    mtu: isNetworkd ? [...base, "linkConfig", "MTUBytes"] : [...base, "mtu"],
  };
}

const findUnitName = memoized(
  (steps: readonly BootStep[]): string | null =>
    steps.flatMap(({ unit }) => /^systemd-networkd (.+)\.network$/.exec(unit)?.[1] ?? [])[0] ?? null,
);

const hasAddress = memoized((steps: readonly BootStep[]): boolean =>
  steps.some(({ operation }) => bareOperation(operation).kind === "address-add"),
);

/** Formats an address as an item of the address list; `like` is the text of an existing item. */
export function writeAddress(address: Cidr, options: LinkOptions, like: string): string {
  const { address: ip, length } = address;
  if (!options.isNetworkd) return `{ address = "${formatIp(ip)}"; prefixLength = ${length}; }`;
  const text = writeString(formatPrefix(address));
  if (!like.startsWith("{")) return text;
  return like.includes("addressConfig") ? `{ addressConfig.Address = ${text}; }` : `{ Address = ${text}; }`;
}

/** Formats a route and names its option; a second default route is written as an ordinary route. */
export function writeRoute(
  given: EditedRoute,
  options: LinkOptions,
  isSecond: boolean,
): { readonly option: readonly string[]; readonly value: string } {
  const route = { ...given, metric: statedMetric(given) };
  if (options.isNetworkd) return { option: options.routes, value: unitRoute(route, options) };
  if (route.destination.length === 0 && route.gateway !== null && !isSecond)
    return {
      option: ["networking", isIPv6(route.gateway) ? "defaultGateway6" : "defaultGateway"],
      value: defaultGateway(route),
    };
  return { option: options.routes, value: scriptedRoute(route) };
}

function defaultGateway({ gateway, link, metric }: EditedRoute): string {
  const parts = [
    ...(gateway === null ? [] : [`address = "${formatIp(gateway)}";`]),
    `interface = ${writeString(link)};`,
    ...(metric === null ? [] : [`metric = ${metric};`]),
  ];
  return `{ ${parts.join(" ")} }`;
}

function scriptedRoute({ destination, gateway, metric, isOnlink }: EditedRoute): string {
  const parts = [
    `address = "${formatIp(destination.address)}"; prefixLength = ${destination.length};`,
    ...(gateway === null ? [] : [`via = "${formatIp(gateway)}";`]),
    ...(metric === null ? [] : [`options.metric = "${metric}";`]),
    ...(isOnlink ? ['options.onlink = "";'] : []),
  ];
  return `{ ${parts.join(" ")} }`;
}

function unitRoute(
  { destination, gateway, metric, isOnlink }: EditedRoute,
  { impliesOnlink }: LinkOptions,
): string {
  const parts = [
    ...(destination.length === 0 ? [] : [`Destination = "${formatPrefix(destination)}";`]),
    ...(gateway === null ? [] : [`Gateway = "${formatIp(gateway)}";`]),
    ...(metric === null ? [] : [`Metric = ${metric};`]),
    ...(isOnlink || (impliesOnlink && gateway !== null) ? [`GatewayOnLink = ${isOnlink};`] : []),
  ];
  return `{ ${parts.join(" ")} }`;
}
