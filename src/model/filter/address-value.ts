import { bitsOf, type Ip, ipv4, ipv6, isIPv6, wideBitsOf } from "#model/ip/index.js";
import type { FilterRange, FilterValue } from "./rule.js";

/** An address as the number that rules compare. */
export function valueOfIp(address: Ip): number | bigint {
  return isIPv6(address) ? wideBitsOf(address) : bitsOf(address);
}

/** The inverse of `valueOfIp`. */
export function ipOfValue(value: FilterValue): Ip {
  return typeof value === "bigint" ? ipv6(value) : ipv4(Number(value));
}

/** How far a range's last value is above its first; rounded above 2^53. */
export function widthOf({ from, to }: FilterRange): number {
  return typeof from === "number" ? Number(to) - from : Number(BigInt(to) - from);
}
