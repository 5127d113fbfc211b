import { type IPv6, ipv6 } from "./ipv6.js";

declare const brand: unique symbol;

/** A MAC address, lower case with colons: `54:e1:ad:a5:1d:0f`. */
export type Mac = string & { readonly [brand]: "Mac" };

const SIX_OCTETS = /^[0-9a-f]{2}(?::[0-9a-f]{2}){5}$/;

/**
 * Parses a MAC address with colons or dashes, in either case.
 *
 * @returns null if the text is anything else.
 */
export function parseMac(text: string): Mac | null {
  const canonical = text.toLowerCase().replaceAll("-", ":");
  return SIX_OCTETS.test(canonical) ? (canonical as Mac) : null;
}

/** Brands six octets as a MAC address. Throws a RangeError unless there are six of them in 0 to 255. */
export function mac(octets: readonly number[]): Mac {
  const parsed = parseMac(octets.map((octet) => octet.toString(16).padStart(2, "0")).join(":"));
  if (parsed === null) throw new RangeError(`expected six octets, found ${JSON.stringify(octets)}`);
  return parsed;
}

/** The Ethernet broadcast address. */
export const BROADCAST_MAC: Mac = mac([255, 255, 255, 255, 255, 255]);

/** The IPv6 link-local address that the kernel derives from a MAC address by default (RFC 4291, appendix A). */
export function linkLocalOf(address: Mac): IPv6 {
  const digits = address.replaceAll(":", "");
  return ipv6(BigInt(`0xfe80000000000000${digits.slice(0, 6)}fffe${digits.slice(6)}`) ^ (2n << 56n));
}
