import { type EditedRoute, stepsOfLink } from "#formats/editing/index.js";
import { type HostConfiguration, linkName } from "#model/index.js";
import { type Cidr, formatIp, formatPrefix } from "#model/ip/index.js";
import { writeString } from "./edit-insert.js";

/** The options with which the modules configure a link: those of `networking`, or those of a systemd-networkd unit. */
export interface LinkOptions {
  readonly isNetworkd: boolean;
  /** The set that holds them. */
  readonly base: readonly string[];
  readonly addresses: readonly string[];
  readonly routes: readonly string[];
  readonly mtu: readonly string[];
}

const UNITS: readonly string[] = ["systemd", "network", "networks"];

/** Finds which options the modules use for a link, by the unit of its steps. */
export function linkOptions(configuration: HostConfiguration, link: string): LinkOptions {
  const unit = stepsOfLink(configuration, linkName(link))
    .map((step) => /^systemd-networkd (.+)\.network$/.exec(step.unit)?.[1])
    .find((name) => name !== undefined);
  const base = unit === undefined ? ["networking", "interfaces", link] : [...UNITS, unit];
  const isNetworkd = unit !== undefined;
  return {
    isNetworkd,
    base,
    addresses: isNetworkd ? [...base, "address"] : [...base, "ipv4", "addresses"],
    routes: isNetworkd ? [...base, "routes"] : [...base, "ipv4", "routes"],
    mtu: isNetworkd ? [...base, "linkConfig", "MTUBytes"] : [...base, "mtu"],
  };
}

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
  route: EditedRoute,
  options: LinkOptions,
  isSecond: boolean,
): { readonly option: readonly string[]; readonly value: string } {
  if (options.isNetworkd) return { option: options.routes, value: unitRoute(route) };
  if (route.destination.length === 0 && route.gateway !== null && !isSecond)
    return { option: ["networking", "defaultGateway"], value: defaultGateway(route) };
  return { option: options.routes, value: scriptedRoute(route) };
}

function defaultGateway({ gateway, link, metric }: EditedRoute): string {
  const parts = [
    ...(gateway === null ? [] : [`address = "${formatIp(gateway)}";`]),
    `interface = ${writeString(link)};`,
    ...(metric === null || metric === 0 ? [] : [`metric = ${metric};`]),
  ];
  return `{ ${parts.join(" ")} }`;
}

function scriptedRoute({ destination, gateway, metric, isOnlink }: EditedRoute): string {
  const parts = [
    `address = "${formatIp(destination.address)}"; prefixLength = ${destination.length};`,
    ...(gateway === null ? [] : [`via = "${formatIp(gateway)}";`]),
    ...(metric === null || metric === 0 ? [] : [`options.metric = "${metric}";`]),
    ...(isOnlink ? ['options.onlink = "";'] : []),
  ];
  return `{ ${parts.join(" ")} }`;
}

function unitRoute({ destination, gateway, metric, isOnlink }: EditedRoute): string {
  const parts = [
    ...(destination.length === 0 ? [] : [`Destination = "${formatPrefix(destination)}";`]),
    ...(gateway === null ? [] : [`Gateway = "${formatIp(gateway)}";`]),
    ...(metric === null || metric === 0 ? [] : [`Metric = ${metric};`]),
    ...(isOnlink ? ["GatewayOnLink = true;"] : []),
  ];
  return `{ ${parts.join(" ")} }`;
}
