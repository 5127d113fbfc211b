import { bitsOf, formatIPv4, type Ip, ipv4, maskOf, parseIPv4 } from "./ipv4.js";
import { type IPv6, ipv6, isLinkLocalIPv6, networkOfIPv6, numbersOf, parseIPv6 } from "./ipv6.js";

/** Reads an address of either family; null if the text is neither. */
export function parseIp(text: string): Ip | null {
  return parseIPv4(text) ?? parseIPv6(text);
}

/** Writes an address as `ip` does. */
export function formatIp(address: Ip): string {
  return isIPv6(address) ? address : formatIPv4(address);
}

/** Writes an address as the host of a URL, or before a port: IPv6 in brackets; RFC 3986, 3.2.2. */
export function formatUrlHost(address: Ip): string {
  return isIPv6(address) ? `[${address}]` : formatIPv4(address);
}

/** Tells the families apart. */
export function isIPv6(address: Ip | IPv6): address is IPv6 {
  return typeof address === "string";
}

/** The 32 or 128 bits of an address. */
export function wideBitsOf(address: Ip): bigint {
  return isIPv6(address) ? numbersOf(address).bits : BigInt(bitsOf(address));
}

/** 127.0.0.0/8 or ::1; RFC 1122, 3.2.1.3, and RFC 4291, 2.5.3. */
export function isLoopbackIp(address: Ip): boolean {
  return isIPv6(address) ? address === "::1" : bitsOf(address) >>> 24 === 127;
}

/** 169.254.0.0/16 or fe80::/10; RFC 3927, and RFC 4291, 2.5.6. */
export function isLinkLocalIp(address: Ip): boolean {
  return isIPv6(address) ? isLinkLocalIPv6(address) : bitsOf(address) >>> 16 === 0xa9fe;
}

/** Whether an address is in fe80::/10, which every interface has, so that it names no subnet and no host. */
export function isOnEveryLink(address: Ip | null): boolean {
  return address !== null && isIPv6(address) && isLinkLocalIPv6(address);
}

/** 224.0.0.0/4 or ff00::/8; RFC 5771, and RFC 4291, 2.7. */
export function isMulticastIp(address: Ip): boolean {
  return isIPv6(address) ? /^ff\w\w:/.test(address) : bitsOf(address) >>> 28 === 0xe;
}

/** 0.0.0.0/8, "this network", or ::; RFC 1122, 3.2.1.3. */
export function isZeroIp(address: Ip): boolean {
  return isIPv6(address) ? address === "::" : bitsOf(address) >>> 24 === 0;
}

/** Neither zero, loopback nor multicast and above. */
export function isUnicastIp(address: Ip): boolean {
  if (isZeroIp(address) || isLoopbackIp(address)) return false;
  return isIPv6(address) ? !isMulticastIp(address) : bitsOf(address) >>> 24 < 224;
}

/** For `sort`: IPv4 before IPv6, and the lower address first. */
export function compareIps(a: Ip, b: Ip): number {
  if (a === b) return 0;
  if (isIPv6(a)) return isIPv6(b) && numbersOf(a).bits < numbersOf(b).bits ? -1 : 1;
  return isIPv6(b) ? -1 : bitsOf(a) - bitsOf(b);
}

/** The address `count` places higher, or lower if negative. It wraps around at the ends. */
export function offsetIp(address: Ip, count: number | bigint): Ip {
  if (isIPv6(address)) return ipv6(numbersOf(address).bits + BigInt(count));
  return ipv4(bitsOf(address) + Number(count));
}

/** The first address of the network of `length` bits that holds the address. */
export function networkPart(address: Ip, length: number): Ip {
  return isIPv6(address) ? networkOfIPv6(address, length) : ipv4(bitsOf(address) & bitsOf(maskOf(length)));
}

/** The address in `network` with the same host number: the bits after the first `length`. */
export function moveIp(address: Ip, length: number, network: Ip): Ip {
  return offsetIp(network, wideBitsOf(address) - wideBitsOf(networkPart(address, length)));
}

/** The length of the longest prefix that holds both addresses; -1 if their families differ. */
export function commonLength(a: Ip, b: Ip): number {
  if (isIPv6(a)) return isIPv6(b) ? commonBits(numbersOf(a).groups, numbersOf(b).groups) : -1;
  return isIPv6(b) ? -1 : Math.clz32(bitsOf(a) ^ bitsOf(b));
}

function commonBits(a: readonly number[], b: readonly number[]): number {
  for (let group = 0; group < a.length; group += 1) {
    const differing = (a[group] ?? 0) ^ (b[group] ?? 0);
    if (differing !== 0) return 16 * (group - 1) + Math.clz32(differing);
  }
  return 128;
}
