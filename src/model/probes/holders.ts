import type { HostId } from "../identifiers.js";

/** What one host has found out about an address that moves. */
export interface HolderSighting {
  readonly observer: HostId;
  /** It has the address on an interface. */
  readonly isHolder: boolean;
  /** The distinct MAC addresses that replied to its request, in lower case; null if it could send none. */
  readonly macs: readonly string[] | null;
  /** Those of its own interfaces. */
  readonly ownMacs: readonly string[];
}

/** Who answers for an address. A holder is the name of a host, or a MAC address that none of the observers has. */
export interface HolderCount {
  readonly holders: readonly string[];
  /** Some host has received a reply. */
  readonly isHeard: boolean;
  /** The hosts that asked in vain, and do not have the address on an interface. */
  readonly unanswered: readonly HostId[];
}

/**
 * Joins what several hosts have found. No host receives its own reply, so each of two holders hears the other, even if it learns only one
 * MAC address. A single stranger beside a known holder is taken to relay its replies, as some virtual networks do.
 */
export function countHolders(sightings: readonly HolderSighting[]): HolderCount {
  const having = sightings.filter(({ isHolder }) => isHolder);
  // Hosts can share a MAC address, such as that of VRRP.
  const ownerOf = (mac: string): HostId | undefined =>
    [...having, ...sightings].find(({ ownMacs }) => ownMacs.includes(mac))?.observer;
  const macs = [...new Set(sightings.flatMap(({ macs }) => macs ?? []))];
  const heard = new Set(macs.map((mac) => ownerOf(mac) ?? mac));
  const known = new Set([
    ...having.map(({ observer }) => observer),
    ...macs.flatMap((mac) => ownerOf(mac) ?? []),
  ]);
  return {
    holders: [...new Set([...known, ...(known.size > 0 && heard.size === 1 ? [] : heard)])].sort(),
    isHeard: macs.length > 0,
    unanswered: sightings.flatMap(({ observer, isHolder, macs }) =>
      macs?.length === 0 && !isHolder ? observer : [],
    ),
  };
}

/** Whether it is certain that nothing answers. MetalLB's holder has no such address and hears no reply itself, so one host's word is too little. */
export function isUnanswered({ isHeard, holders, unanswered }: HolderCount): boolean {
  return !isHeard && unanswered.length > (holders.length === 0 ? 1 : 0);
}
