import { type Host, type HostId, isDefaultRoute, networkOf } from "#model/index.js";
import { contains, type Ip } from "#model/ip/index.js";
import { isClusterLink } from "#model/nodes/index.js";
import { type AddressRange, rangeOfNetwork, subtractRanges } from "#model/pools/index.js";
import { type DomainMember, topologyOf } from "#simulate/dataplane/index.js";
import type { CheckInput } from "../findings/rule.js";
import { clustersOf } from "./cluster-view.js";
import { addressesOf, type PlacedAddress } from "./topology.js";

/** Moving addresses for which the packets of clients do not reach the hosts that may hold them. */
export interface Stranded {
  readonly ranges: readonly AddressRange[];
  /** The gateway that lacks a route, although they are in a subnet that it shares with those hosts. null if they are in no subnet. */
  readonly router: HostId | null;
}

/**
 * An address that is announced by ARP must be in a subnet of these hosts, and in that of their gateway, unless a route leads it to them.
 * null if that holds, or if a lease or an unread file leaves the subnets unknown.
 */
export function findStranded(
  input: CheckInput,
  hosts: readonly Host[],
  ranges: readonly AddressRange[],
): Stranded | null {
  const links = hosts.flatMap((host) =>
    host.links.flatMap((link) => (isClusterLink(link) ? [] : { host, link })),
  );
  const own = addressesOf(links);
  if (ranges.length === 0 || own.length === 0 || hosts.some(hasUnknownAddresses)) return null;
  const topology = topologyOf(input.snapshot);
  const neighbours = [...new Set(links.flatMap(({ host, link }) => topology.neighboursOf(host, link.name)))];
  const nextHops = new Set([
    ...own.map(({ address }) => address.ip),
    ...clustersOf(input).flatMap(({ vip }) => vip ?? []),
  ]);
  const subnets = own.filter(({ address }) => address.length < input.family.bits);
  const outside = subtractRanges(ranges, [...subnets.map(rangeOf), ...listRouted(neighbours, nextHops)]);
  if (outside.length > 0) return { ranges: outside, router: null };
  for (const gateway of addressesOf(neighbours)) {
    const served = subnets.filter((placed) => isGatewayOf(placed, gateway.address.ip)).map(rangeOf);
    if (served.length === 0 || hasUnknownAddresses(gateway.host)) continue;
    const inside = subtractRanges(ranges, subtractRanges(ranges, served));
    const missed = subtractRanges(inside, listRouted([gateway], nextHops));
    if (missed.length > 0) return { ranges: missed, router: gateway.host.id };
  }
  return null;
}

function hasUnknownAddresses({ unmodelled }: Host): boolean {
  return unmodelled.some(({ concerns }) => concerns === undefined || concerns === "lease");
}

function rangeOf({ address }: PlacedAddress): AddressRange {
  return rangeOfNetwork(address.ip, address.length);
}

/** The addresses that these interfaces resolve on their link, or that their hosts send to one of the next hops. */
function listRouted(members: readonly DomainMember[], nextHops: ReadonlySet<Ip>): readonly AddressRange[] {
  return members
    .flatMap(({ host, link }) =>
      host.routes.filter(
        ({ type, destination, gateway, link: out }) =>
          type === "unicast" &&
          destination.length > 0 &&
          (gateway === null ? out === link.name : nextHops.has(gateway)),
      ),
    )
    .map(({ destination }) => rangeOfNetwork(destination.address, destination.length));
}

function isGatewayOf({ host, address }: PlacedAddress, ip: Ip): boolean {
  return (
    contains(networkOf(address), ip) &&
    host.routes.some((route) => route.gateway === ip && isDefaultRoute(route))
  );
}

/** What is wrong with a router that misses addresses, and the fix. */
export function describeRouter(
  router: HostId,
  what: string,
): { readonly message: string; readonly wayOut: string } {
  return {
    message: `The router \`${router}\` has no route to ${what}, so clients behind it cannot connect.`,
    wayOut: `Give \`${router}\` the nodes' prefix length, or first move the addresses into its subnet.`,
  };
}
