import { type Family, familyOf, IPV4 } from "./family.js";
import { commonLength, compareIps, formatIp, isIPv6, networkPart, offsetIp, wideBitsOf } from "./ip.js";
import { bitsOf, broadcastOf, type Ip, ipv4, parseIPv4, UNSPECIFIED } from "./ipv4.js";
import { parseIPv6Cidr } from "./ipv6.js";

/** A network: `address` has no bit set below `length`. */
export interface Prefix {
  readonly address: Ip;
  readonly length: number;
}

/** An address with a prefix length, host bits kept, as `ip addr add` takes it. */
export interface Cidr {
  readonly address: Ip;
  readonly length: number;
}

/** The network of `length` bits that holds `address`; host bits are cleared. */
export function prefix(address: Ip, length: number): Prefix {
  return { address: networkPart(address, length), length };
}

/** The /32 or /128 of one address. */
export function hostPrefix(address: Ip): Prefix {
  return { address, length: familyOf(address).bits };
}

/** 0.0.0.0/0. */
export const DEFAULT_PREFIX: Prefix = { address: UNSPECIFIED, length: 0 };

const CIDR = /^([0-9.]+)\/(\d{1,2})$/;

/**
 * Reads `10.0.0.5/16` and keeps the host bits.
 *
 * @returns null where the address is no dotted quad or the length is not 0 to 32.
 */
export function parseCidr(text: string): Cidr | null {
  const match = CIDR.exec(text);
  if (match === null) return null;
  const address = parseIPv4(match[1] ?? "");
  const length = Number(match[2]);
  return address === null || length > 32 ? null : { address, length };
}

/**
 * Reads a network: `10.0.0.0/16`, `default`, or a bare address as /32; host bits are cleared.
 *
 * @returns null where the text is anything else.
 */
export function parsePrefix(text: string): Prefix | null {
  if (text === "default") return DEFAULT_PREFIX;
  const bare = parseIPv4(text);
  if (bare !== null) return hostPrefix(bare);
  const cidr = parseCidr(text);
  return cidr === null ? null : prefix(cidr.address, cidr.length);
}

/** As `parseCidr`, for either family. */
export function parseIpCidr(text: string): Cidr | null {
  return parseCidr(text) ?? (text.includes("/") ? parseIPv6Cidr(text) : null);
}

/** As `parsePrefix`, for either family. The family only says what `default` means. */
export function parseIpPrefix(text: string, family: Family = IPV4): Prefix | null {
  if (text === "default") return defaultPrefix(family);
  const cidr = text.includes(":") ? parseIPv6Cidr(text) : null;
  return cidr === null ? parsePrefix(text) : prefix(cidr.address, cidr.length);
}

/** 0.0.0.0/0 or ::/0. */
export function defaultPrefix({ unspecified }: Family): Prefix {
  return { address: unspecified, length: 0 };
}

/** Writes `10.0.0.0/16`. */
export function formatPrefix(network: Prefix | Cidr): string {
  return `${formatIp(network.address)}/${network.length}`;
}

/** Whether the address lies in the network. */
export function contains(network: Prefix, address: Ip): boolean {
  return commonLength(address, network.address) >= network.length;
}

/** Whether every address of `inner` lies in `outer`. */
export function covers(outer: Prefix, inner: Prefix): boolean {
  return outer.length <= inner.length && contains(outer, inner.address);
}

/** Whether the two networks share an address. */
export function overlaps(a: Prefix, b: Prefix): boolean {
  return covers(a, b) || covers(b, a);
}

/** Whether the two are the same network. */
export function samePrefix(a: Prefix, b: Prefix): boolean {
  return a.length === b.length && a.address === b.address;
}

/** For `sort`: by address, then the wider network first. */
export function comparePrefixes(a: Prefix, b: Prefix): number {
  return compareIps(a.address, b.address) || a.length - b.length;
}

/** A key for maps that only this network has: a number below 2^38 for IPv4, the text for IPv6. */
export function prefixKey({ address, length }: Prefix): number | string {
  return isIPv6(address) ? `${address}/${length}` : bitsOf(address) * 64 + length;
}

/** The inverse of `prefixKey` for IPv4. */
export function prefixOfKey(key: number): Prefix {
  return { address: ipv4(Math.floor(key / 64)), length: key % 64 };
}

/** The `bitsOf` its first and its last address. */
export function spanOf({ address, length }: Prefix): { readonly from: number; readonly to: number } {
  return { from: bitsOf(address), to: bitsOf(broadcastOf(address, length)) };
}

/** The `wideBitsOf` its first and its last address. */
export function wideSpanOf({ address, length }: Prefix): { readonly from: bigint; readonly to: bigint } {
  const from = wideBitsOf(address);
  return { from, to: from | ((1n << BigInt(familyOf(address).bits - length)) - 1n) };
}

/** The last address of a network. */
export function lastIpOf(network: Prefix): Ip {
  if (!isIPv6(network.address)) return broadcastOf(network.address, network.length);
  return familyOf(network.address).fromBits(wideSpanOf(network).to);
}

/** The addresses between the network's first and its last one, the highest first. */
export function* hostsDownward(network: Prefix): Generator<Ip, void> {
  const { from, to } = wideSpanOf(network);
  for (let place = to - from - 1n; place > 0n; place -= 1n) yield offsetIp(network.address, place);
}

/** The fewest networks that cover a range exactly, including both its ends. */
export function networksBetween(first: Ip, last: Ip): readonly Prefix[] {
  const { bits, fromBits } = familyOf(first);
  // Nearly every range is one network.
  const around = prefix(first, commonLength(first, last));
  if (around.address === first && lastIpOf(around) === last) return [around];
  const end = wideBitsOf(last);
  const networks: Prefix[] = [];
  for (let at = wideBitsOf(first); at <= end;) {
    let size = 1n;
    let length: number = bits;
    for (; at % (2n * size) === 0n && at + 2n * size - 1n <= end; length -= 1) size *= 2n;
    networks.push({ address: fromBits(at), length });
    at += size;
  }
  return networks;
}
