import { type Address, addressesOfLink, type Snapshot } from "#model/index.js";
import type { DomainMember } from "#simulate/dataplane/index.js";

/** An address with the host and link that have it. */
export interface PlacedAddress extends DomainMember {
  readonly address: Address;
}

/** The addresses of domain members that take part in the segment: 127.0.0.0/8 and host scope are left out. */
export function addressesOf(members: readonly DomainMember[]): readonly PlacedAddress[] {
  return members.flatMap(({ host, link }) =>
    addressesOfLink(host, link.name)
      .filter((address) => address.scope !== "host")
      .map((address) => ({ host, link, address })),
  );
}

/** Every address of the snapshot but 127.0.0.0/8 and host scope, with its place. */
export function allAddresses(snapshot: Snapshot): readonly PlacedAddress[] {
  return [...snapshot.hosts.values()].flatMap((host) =>
    addressesOf(host.links.map((link) => ({ host, link }))),
  );
}
