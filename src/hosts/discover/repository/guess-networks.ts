import { distinctBy } from "#model/index.js";
import {
  contains,
  formatIp,
  formatPrefix,
  hostPrefix,
  isIPv6,
  isLinkLocalIp,
  isPublicIp,
  prefix,
} from "#model/ip/index.js";
import { joinBy } from "./join-by.js";
import { type StatedLeg, subnetOf } from "./legs.js";
import type { ReadCandidate } from "./read-candidate.js";

/** A leg with its host. */
export interface PlacedLeg extends StatedLeg {
  readonly host: string;
}

/** The legs that are taken to share a broadcast domain. */
export type GuessedNetwork = readonly PlacedLeg[];

/** Groups the legs of all hosts by subnet and gateway, the largest group first. */
export function guessNetworks(hosts: readonly ReadCandidate[]): readonly GuessedNetwork[] {
  const legs = hosts.flatMap(({ name, legs: own }) => own.map((leg) => ({ ...leg, host: name })));
  const stated = joinLegs(legs.filter(({ addresses }) => addresses.length > 0))
    .map(withoutPrivateBridges)
    .filter((network) => network.length > 0)
    .sort((a, b) => b.length - a.length);
  const wired = new Set(stated.flat().flatMap(portKeys));
  const leased = distinctBy(
    legs.filter(
      (leg) =>
        leg.addresses.length === 0 && leg.nics.length > 0 && !portKeys(leg).some((key) => wired.has(key)),
    ),
    (leg) => portKeys(leg)[0],
  );
  // A point-to-point link or a storage network has no gateway.
  const servers = new Set(
    hosts.flatMap(({ name, configuration }) => (configuration.dhcpRanges.length > 0 ? name : [])),
  );
  const lan =
    stated.find(
      (network) =>
        !isPublic({ addresses: network.flatMap(({ addresses }) => addresses) }) &&
        network.some(({ host, routes }) => routes.length > 0 || servers.has(host)),
    ) ?? [];
  const placed = new Set([...lan, ...legs.filter(isPublic)].map(({ host }) => host));
  const clients = distinctBy(
    leased.filter(
      ({ host, routes, tag }) =>
        !placed.has(host) &&
        tag === null &&
        routes.every(
          ({ gateway }) =>
            isIPv6(gateway) ||
            lan.some(({ addresses }) => addresses.some((one) => contains(subnetOf(one), gateway))),
        ),
    ),
    ({ host }) => host,
  );
  return [
    [...lan, ...clients],
    ...stated.filter((network) => network !== lan),
    ...leased.filter((leg) => !clients.includes(leg)).map((leg) => [leg]),
  ].filter((network) => network.length > 0);
}

/** Whether a leg is on the internet. A LAN has global IPv6 addresses too, so IPv4 decides where there is any. */
export function isPublic({ addresses }: Pick<StatedLeg, "addresses">): boolean {
  const four = addresses.filter(({ ip }) => !isIPv6(ip));
  return (four.length > 0 ? four : addresses).some(({ ip }) => isPublicIp(ip));
}

function portKeys({ host, ports, tag }: PlacedLeg): readonly string[] {
  return ports.map((port) => `${host} ${port} ${tag}`);
}

/** Two legs belong together if they share a port, a subnet or a gateway, or if each has the other in its subnet. */
function joinLegs(legs: readonly PlacedLeg[]): readonly GuessedNetwork[] {
  const all = legs.flatMap((leg) =>
    leg.addresses.map((address) => ({ leg, ip: address.ip, subnet: subnetOf(address) })),
  );
  return joinBy(legs, (leg) => {
    const gateways = leg.routes
      .map(({ gateway }) => gateway)
      .filter((ip) => isPublic(leg) || !isLinkLocalIp(ip));
    const others = all.filter((one) => one.leg.host !== leg.host);
    const near = leg.addresses.flatMap((address) => {
      const own = subnetOf(address);
      return others.filter(
        ({ ip, subnet }) =>
          contains(own, ip) &&
          contains(subnet, address.ip) &&
          (ip !== address.ip || address.length < hostPrefix(ip).length),
      );
    });
    const peers = [...near, ...others.filter(({ ip }) => gateways.includes(ip))].map((one) => one.leg);
    return [...portKeys(leg), ...gateways.map(formatIp), ...peers];
  });
}

/** A bridge without a NIC leads only to its host's guests. If several hosts have one in this subnet, it is unknown whose they are. */
function withoutPrivateBridges(network: GuessedNetwork): GuessedNetwork {
  const cabled = network.filter(({ nics, routes }) => nics.length + routes.length > 0);
  return cabled.length > 0 && network.length === cabled.length + 1 ? network : cabled;
}

/** The subnets of a network, those of IPv4 first. */
export function subnetsOf(network: GuessedNetwork): readonly string[] {
  const addresses = network
    .flatMap((leg) => leg.addresses)
    .sort((a, b) => Number(isIPv6(a.ip)) - Number(isIPv6(b.ip)));
  return [...new Set(addresses.map(({ ip, length }) => formatPrefix(prefix(ip, length))))];
}
