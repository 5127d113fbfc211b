import type { Prefix } from "#ip/index.js";
import type { LinkName } from "./identifiers.js";

/** What a link that gets its address at run time leaves open. All other packets of its host are judged as usual. */
export interface Lease {
  readonly link: LinkName;
  /**
   * `wired`: other hosts of the fleet may hear the link. `uplink`: none does. `way-out`: an uplink that a change leaves alone, so that what
   * takes it has left the fleet. `reserved`: a server of the fleet says what it gets, and the host has that.
   */
  readonly kind: "wired" | "uplink" | "way-out" | "reserved";
  readonly routes: readonly LeasedRoute[];
  /** Only in plans, of a `wired` one that the change leaves alone: the proof leaves its flows out, and they are tried with what it may be. */
  readonly isTried?: true;
  /** The rule that comes with the lease and leads packets for its network to a table; missing: the network is in `main`. */
  readonly networkRule?: { readonly priority: number; readonly table: number };
}

/** A route that the host may have by a lease, with a next hop and a source that nobody knows. */
export interface LeasedRoute {
  readonly table: number;
  readonly destination: Prefix;
  readonly metric: number;
}

/** The leases of a host. */
export function leasesOf({
  unmodelled,
}: {
  readonly unmodelled: readonly { readonly lease?: Lease }[];
}): readonly Lease[] {
  return unmodelled.flatMap(({ lease }) => lease ?? []);
}

/** Neither router advertisements nor DHCPv6 give an address or a route of IPv4: RFC 4861, RFC 8415. */
export function isOfIpv4({ protocol }: { readonly protocol: string }): boolean {
  return !/^(?:dhcpv?6|ra|auto|slaac)$/i.test(protocol);
}
