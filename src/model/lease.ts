import type { Prefix } from "#model/ip/index.js";
import type { LinkName } from "./identifiers.js";
import { linkSysctl, type Sysctls } from "./sysctl.js";

/** What is unknown about a link that gets its address at run time. All other packets of its host are evaluated as usual. */
export interface Lease {
  readonly link: LinkName;
  /**
   * `wired`: other hosts of the fleet may receive frames from the link. `uplink`: none does. `way-out`: an uplink that a change leaves
   * alone, so traffic that takes it has left the fleet.
   */
  readonly kind: "wired" | "uplink" | "way-out";
  readonly routes: readonly LeasedRoute[];
  /**
   * Only in plans, for a `wired` lease that the change leaves alone: the proof omits its flows, and they are tried with its possible
   * values.
   */
  readonly isTried?: true;
  /** The rule that comes with the lease and leads packets for its network to a table; missing: the network is in `main`. */
  readonly networkRule?: { readonly priority: number; readonly table: number };
}

/** A known lease. The host has the settings it provides, and no command may treat them as the host's own. */
export interface ReservedLease {
  readonly link: LinkName;
  /** What it provides and from which server, as a sentence; two leases are equal if this is. */
  readonly message: string;
}

/** A route that the host may get from a lease, with an unknown next hop and source. */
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

/** Dial-up lines, modems and VPNs negotiate both families. */
export function mayGiveIpv6({ protocol }: { readonly protocol: string }): boolean {
  return !/^(?:dhcp|bootp|ipv4ll|address-pool|wpa-roam|dslite|464xlat|map)$/.test(protocol);
}

/** Whether the kernel takes router advertisements on a link; include/net/ipv6.h, ipv6_accept_ra. */
export function acceptsRouters(sysctls: Sysctls, link: LinkName): boolean {
  const accepts = linkSysctl(sysctls, link, "accept_ra");
  return linkSysctl(sysctls, link, "forwarding") === 0 ? accepts !== 0 : accepts === 2;
}
