import type { Prefix } from "#model/ip/index.js";
import type { LinkName } from "./identifiers.js";

/** What a link that gets its address at run time leaves open. All other packets of its host are judged as usual. */
export interface Lease {
  readonly link: LinkName;
  /**
   * `wired`: other hosts of the fleet may hear the link. `uplink`: none does. `way-out`: an uplink that a change leaves alone, so that what
   * takes it has left the fleet.
   */
  readonly kind: "wired" | "uplink" | "way-out";
  readonly routes: readonly LeasedRoute[];
  /** Only in plans, of a `wired` one that the change leaves alone: the proof leaves its flows out, and they are tried with what it may be. */
  readonly isTried?: true;
  /** The rule that comes with the lease and leads packets for its network to a table; missing: the network is in `main`. */
  readonly networkRule?: { readonly priority: number; readonly table: number };
}

/** A lease that is known. The host has what it brings, and no command may take that for the host's own. */
export interface ReservedLease {
  readonly link: LinkName;
  /** What it brings and from whom, as a sentence: two leases are the same where this is. */
  readonly message: string;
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
