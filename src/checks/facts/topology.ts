import {
  type Address,
  addressesOfLink,
  type Host,
  type LinkName,
  networkOf,
  type Snapshot,
} from "#model/index.js";
import { type Ip, isIPv6, isOnEveryLink, samePrefix } from "#model/ip/index.js";
import type { DomainMember } from "#simulate/dataplane/index.js";
import { topologyOf } from "#simulate/dataplane/index.js";

/** An address with the host and link that have it. */
export interface PlacedAddress extends DomainMember {
  readonly address: Address;
}

/** The addresses of domain members that take part in the segment: host scope and IPv6 link-local ones are left out. */
export function addressesOf(members: readonly DomainMember[]): readonly PlacedAddress[] {
  return members.flatMap(({ host, link }) =>
    addressesOfLink(host, link.name)
      .filter((address) => address.scope !== "host" && !isOnEveryLink(address.ip))
      .map((address) => ({ host, link, address })),
  );
}

/** Every address of the snapshot but those, with its place. */
export function allAddresses(snapshot: Snapshot): readonly PlacedAddress[] {
  return [...snapshot.hosts.values()].flatMap((host) =>
    addressesOf(host.links.map((link) => ({ host, link }))),
  );
}

/** The hosts that a link may mean by an address. A link-local one counts only on that segment. */
export function ownersFrom(snapshot: Snapshot, host: Host, link: LinkName, ip: Ip): readonly Host[] {
  const { ownersOf, neighboursOf } = topologyOf(snapshot);
  if (!isOnEveryLink(ip)) return ownersOf(ip);
  const members = neighboursOf(host, link);
  return ownersOf(ip).filter((owner) =>
    owner.addresses.some((own) => own.ip === ip && neighboursOf(owner, own.link) === members),
  );
}

/** Whether an address has the length of a delegated prefix, and not of its subnet. OpenWrt's LAN has a /60, of which a /64 is on-link. */
export function isOfDelegation({ host, address }: PlacedAddress): boolean {
  return (
    isIPv6(address.ip) &&
    address.length < 64 &&
    address.hasNoPrefixRoute &&
    !host.routes.some(
      ({ link, destination }) => link === address.link && samePrefix(destination, networkOf(address)),
    )
  );
}
