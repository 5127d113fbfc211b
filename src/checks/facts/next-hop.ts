import {
  destinationText,
  groupBy,
  type Host,
  type LinkName,
  memoized,
  type Route,
  type Snapshot,
} from "#model/index.js";
import { compareIps, contains, formatIp, formatPrefix, type Ip, isOnEveryLink } from "#model/ip/index.js";
import { isClusterLink } from "#model/nodes/index.js";
import { compileHost, topologyOf } from "#simulate/dataplane/index.js";
import { addressesOf, type PlacedAddress } from "./topology.js";

/** A route through a gateway, with its host. */
export interface GatewayRoute {
  readonly host: Host;
  readonly route: Route;
  readonly gateway: Ip;
  readonly link: LinkName;
}

/** A host's active unicast routes with a gateway, except those over links that the cluster creates. */
export const gatewayRoutes = memoized(listGatewayRoutes);

function listGatewayRoutes(host: Host): readonly GatewayRoute[] {
  const cluster = new Set(host.links.filter(isClusterLink).map((link) => link.name));
  return host.routes.flatMap((route) => {
    const { gateway, link } = route;
    if (route.type !== "unicast" || route.isDead || gateway === null || link === null) return [];
    return cluster.has(link) ? [] : [{ host, route, gateway, link }];
  });
}

/** The routes that make a gateway on-link; net/ipv4/fib_semantics.c, fib_check_nh: a unicast route of link scope without gateway. */
function connectedRoutes(host: Host, link: LinkName | null): readonly Route[] {
  const { all, byLink } = findConnected(host.routes);
  return link === null ? all : (byLink.get(link) ?? []);
}

interface Connected {
  readonly all: readonly Route[];
  readonly byLink: ReadonlyMap<LinkName | null, readonly Route[]>;
}

const findConnected = memoized((routes: readonly Route[]): Connected => {
  const all = routes.filter(
    ({ type, gateway, scope, isDead, destination }) =>
      !isOnEveryLink(destination.address) &&
      type === "unicast" &&
      gateway === null &&
      scope === "link" &&
      !isDead,
  );
  return { all, byLink: groupBy(all, ({ link }) => link) };
});

/** Whether the kernel would currently accept the gateway without `onlink`. */
export function isGatewayOnlink(host: Host, link: LinkName | null, gateway: Ip): boolean {
  return (
    isOnEveryLink(gateway) ||
    connectedRoutes(host, link).some((route) => contains(route.destination, gateway))
  );
}

/** `connected prefixes: 10.10.0.0/16 on enp1s0`, for evidence. */
export function connectedLine(host: Host): string {
  const routes = connectedRoutes(host, null).map(
    (route) => `\`${formatPrefix(route.destination)}\` on \`${route.link}\``,
  );
  return routes.length === 0
    ? "the host has no connected subnet"
    : `connected subnets on \`${host.id}\`: ${routes.join(", ")}`;
}

/** Addresses of forwarding neighbours inside the host's connected prefixes; those of the owner of `instead` first. */
export function alternatives(snapshot: Snapshot, host: Host, instead: Ip): readonly PlacedAddress[] {
  const topology = topologyOf(snapshot);
  const owners = new Set(topology.ownersOf(instead).map((owner) => owner.id));
  const found = host.links.flatMap((link) =>
    addressesOf(topology.neighboursOf(host, link.name))
      .filter((placed) => placed.host.id !== host.id && forwardsOn(placed.host, placed.link.name))
      .filter(({ address }) => isGatewayOnlink(host, link.name, address.ip)),
  );
  const isPreferred = (one: PlacedAddress): number => (owners.has(one.host.id) ? 0 : 1);
  return found.sort((a, b) => isPreferred(a) - isPreferred(b) || compareIps(a.address.ip, b.address.ip));
}

/** Whether the host forwards what arrives on the link. */
export function forwardsOn(host: Host, link: LinkName): boolean {
  return compileHost(host).linkByName.get(link)?.forwards ?? false;
}

/** `10.0.0.0/16 via 10.0.0.1`, using the kernel's word `default`. */
export function routeText(route: Route): string {
  const destination = destinationText(route.destination);
  return route.gateway === null ? destination : `${destination} via ${formatIp(route.gateway)}`;
}
