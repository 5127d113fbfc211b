import type { IPv6 } from "./ipv6.js";

declare const brand: unique symbol;

interface Opaque {
  /** @internal */
  readonly isOpaque?: true;
}

/**
 * An IPv4 address. It works with `===` and as a key; all arithmetic goes through this directory.
 *
 * At run time it is an unsigned 32-bit number (10.0.0.1 is 0x0a000001). Programs that use the package rely on that, so the published
 * declarations, from which `stripInternal` removes `isOpaque`, still say so.
 */
export type IPv4 = ("isOpaque" extends keyof Opaque ? Opaque : number) & { readonly [brand]: "IPv4" };

/** An address of either family. Published values keep IPv6 under keys of its own, so their declarations have only IPv4 here. */
export type Ip = IPv4 | ("isOpaque" extends keyof Opaque ? IPv6 : never);

/** The value of such a key. Here it is `T`; the published declarations have IPv6 for each of its addresses. */
export type OfIpv6<T> = "isOpaque" extends keyof Opaque ? T : WithIpv6<T>;

type WithIpv6<T> = T extends IPv4
  ? IPv6
  : T extends string | number | ((...given: never) => unknown)
    ? T
    : T extends ReadonlyMap<infer K, infer V>
      ? ReadonlyMap<WithIpv6<K>, WithIpv6<V>>
      : { [K in keyof T]: WithIpv6<T[K]> };

/** Brands an unsigned 32-bit number; the caller vouches for the range (it is folded into it). */
export function ipv4(value: number): IPv4 {
  return (value >>> 0) as unknown as IPv4;
}

/** The 32 bits of an IPv4 address. Like the rest of this file's arithmetic, it throws a RangeError for IPv6: see `wideBitsOf`. */
export function bitsOf(address: Ip): number {
  if (typeof address === "string") throw new RangeError(`${address} is not an IPv4 address`);
  return address as unknown as number;
}

/** 0.0.0.0, which stands for no address or for any. */
export const UNSPECIFIED: IPv4 = ipv4(0);

/** 127.0.0.1. */
export const LOCALHOST: IPv4 = ipv4(0x7f000001);

/** 255.255.255.255; RFC 919. */
export const LIMITED_BROADCAST: IPv4 = ipv4(0xffffffff);

const DOTTED_QUAD = /^(0|[1-9]\d{0,2})\.(0|[1-9]\d{0,2})\.(0|[1-9]\d{0,2})\.(0|[1-9]\d{0,2})$/;

/**
 * Reads a dotted quad as inet_pton(3) does: four decimal parts, no leading zeros, nothing around it.
 *
 * @example parseIPv4("10.0.0.1") // 167772161
 * @returns null where the text is anything else.
 */
export function parseIPv4(text: string): IPv4 | null {
  const match = DOTTED_QUAD.exec(text);
  if (match === null) return null;
  let value = 0;
  for (let at = 1; at <= 4; at++) {
    const octet = Number(match[at]);
    if (octet > 255) return null;
    value = value * 256 + octet;
  }
  return ipv4(value);
}

/** Writes the dotted quad. */
export function formatIPv4(address: IPv4): string {
  const bits = bitsOf(address);
  return `${bits >>> 24}.${(bits >>> 16) & 255}.${(bits >>> 8) & 255}.${bits & 255}`;
}

/** The netmask of a prefix length (0 to 32). */
export function maskOf(length: number): IPv4 {
  return ipv4(length === 0 ? 0 : 0xffffffff << (32 - length));
}

/**
 * The prefix length of a netmask in dotted quad form.
 *
 * @returns null where the text is no netmask or its ones are not contiguous.
 */
export function parseNetmask(text: string): number | null {
  const mask = parseIPv4(text);
  if (mask === null) return null;
  const length = Math.clz32(~bitsOf(mask));
  return maskOf(length) === mask ? length : null;
}

/** The directed broadcast address of the network that holds `address`; RFC 919. */
export function broadcastOf(address: Ip, length: number): IPv4 {
  return ipv4(bitsOf(address) | ~bitsOf(maskOf(length)));
}

/** The inverse of `offsetIp`: how many places `to` is above `from`. */
export function ipDistance(from: Ip, to: Ip): number {
  return bitsOf(to) - bitsOf(from);
}

/** The number of the address within its network of `length` bits: 5 for 10.0.0.5/24. */
export function hostPart(address: Ip, length: number): number {
  return bitsOf(address) % addressCount(length);
}

/** How many addresses a prefix of this length holds. */
export function addressCount(length: number): number {
  return 2 ** (32 - length);
}

/** The prefix length of class A, B or C (RFC 791); anything above counts as C. */
export function classfulLength(address: Ip): number {
  return [8, 16][Math.clz32(~bitsOf(address))] ?? 24;
}
