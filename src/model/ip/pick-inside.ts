import { familyOf } from "./family.js";
import { isIPv6, isUnicastIp, offsetIp } from "./ip.js";
import type { Ip } from "./ipv4.js";
import { ipv6 } from "./ipv6.js";
import type { LongestPrefixMatch } from "./longest-prefix-match.js";
import { type Prefix, wideSpanOf } from "./prefix.js";
import { isPublicIp } from "./private.js";

/** 2000::/3; RFC 4291, 2.4. Other addresses would get another source, or be refused. */
const GLOBAL_UNICAST: Prefix = { address: ipv6(1n << 125n), length: 3 };

/** Where a network is tried, as parts of its size. */
const PLACES = [0.93, 0.77, 0.61, 0.5, 0.37, 0.21, 0.09];

/**
 * An address for which this network is the longest match. Tries the middle and the ends first, where most networks have room, and
 * prefers a public address, which is known to exist.
 */
export function pickInside(
  prefix: Prefix,
  owned: ReadonlySet<Ip>,
  table: LongestPrefixMatch<Prefix>,
): Ip | null {
  const isAll = isIPv6(prefix.address) && prefix.length === 0;
  const { address: first, length } = isAll ? GLOBAL_UNICAST : prefix;
  const size = 2 ** (familyOf(first).bits - length);
  let firstFree: Ip | null = null;
  for (const part of PLACES) {
    const address = offsetIp(first, BigInt(Math.floor(size * part)) | 1n);
    if (!isUnicastIp(address) || owned.has(address) || table.lookup(address)?.[0] !== prefix) continue;
    if (isPublicIp(address)) return address;
    firstFree ??= address;
  }
  return firstFree ?? findRoom(prefix, owned, table);
}

/** The network's first address that is unowned and in no longer prefix; null if there is none. */
function findRoom(prefix: Prefix, owned: ReadonlySet<Ip>, table: LongestPrefixMatch<Prefix>): Ip | null {
  const { from, to } = wideSpanOf(prefix);
  const { bits, fromBits } = familyOf(prefix.address);
  for (let at = from; at <= to;) {
    const address = fromBits(at);
    const longest = table.lookup(address)?.[0] ?? prefix;
    if (longest !== prefix) at = wideSpanOf(longest).to + 1n;
    else if (!isUnicastIp(address)) at = (at | ((1n << BigInt(bits - 8)) - 1n)) + 1n;
    else if (owned.has(address)) at += 1n;
    else return address;
  }
  return null;
}
