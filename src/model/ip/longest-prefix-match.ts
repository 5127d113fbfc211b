import { isIPv6, wideBitsOf } from "./ip.js";
import { bitsOf, type Ip, maskOf } from "./ipv4.js";
import type { Prefix } from "./prefix.js";

/** An immutable table from prefixes to values, one map for each prefix length in use. */
export interface LongestPrefixMatch<T> {
  /** The values of the longest prefix that holds the address and has any, or null. Values keep their order of insertion. */
  readonly lookup: (address: Ip) => readonly T[] | null;
  /** Calls `visit` for each prefix that holds the address, longest first, until it returns true. */
  readonly search: (address: Ip, visit: (values: readonly T[], length: number) => boolean) => void;
}

interface Level<T> {
  readonly length: number;
  readonly mask: number;
  /** IPv4 by numbers and IPv6 by bigints, which are never equal. */
  readonly networks: Map<number | bigint, T[]>;
}

/** Builds the table. A look-up costs one map access for each prefix length in use. */
export function buildLongestPrefixMatch<T>(
  entries: Iterable<{ readonly prefix: Prefix; readonly value: T }>,
): LongestPrefixMatch<T> {
  const byLength = new Map<number, Level<T>>();
  for (const { prefix, value } of entries) {
    const level = byLength.get(prefix.length) ?? newLevel<T>(prefix.length);
    byLength.set(prefix.length, level);
    const values = level.networks.get(keyOf(prefix.address, level));
    if (values === undefined) level.networks.set(keyOf(prefix.address, level), [value]);
    else values.push(value);
  }
  const levels = [...byLength.values()].sort((a, b) => b.length - a.length);
  const search: LongestPrefixMatch<T>["search"] = (address, visit) => {
    for (const level of levels) {
      const values = level.networks.get(keyOf(address, level));
      if (values !== undefined && visit(values, level.length)) return;
    }
  };
  return { search, lookup: (address) => firstMatch(search, address) };
}

function keyOf<T>(address: Ip, { length, mask }: Level<T>): number | bigint {
  return isIPv6(address) ? wideBitsOf(address) >> BigInt(128 - length) : bitsOf(address) & mask;
}

function newLevel<T>(length: number): Level<T> {
  return { length, mask: bitsOf(maskOf(length)), networks: new Map() };
}

function firstMatch<T>(search: LongestPrefixMatch<T>["search"], address: Ip): readonly T[] | null {
  let found: readonly T[] | null = null;
  search(address, (values) => {
    found = values;
    return true;
  });
  return found;
}
