import { isIPv6 } from "./ip.js";
import { type Ip, ipv4, LOCALHOST, UNSPECIFIED } from "./ipv4.js";
import { ipv6 } from "./ipv6.js";

/** The constants in which IPv4 and IPv6 differ. There are only the two values below, so `===` compares them. */
export interface Family {
  readonly name: "IPv4" | "IPv6";
  /** The prefix length of a single address. */
  readonly bits: 32 | 128;
  readonly fromBits: (bits: bigint) => Ip;
  readonly unspecified: Ip;
  readonly loopback: Ip;
  /** An IP header without options. */
  readonly headerBytes: number;
  /** RFC 791, and RFC 8200, 5. */
  readonly minMtu: number;
  /** The metric of a route that names none; IP6_RT_PRIO_USER. */
  readonly defaultMetric: number;
  /** What the keys of a host's `sysctls` leave out. */
  readonly sysctlPrefix: string;
}

/** Internet Protocol version 4. */
export const IPV4: Family = {
  name: "IPv4",
  bits: 32,
  fromBits: (bits) => ipv4(Number(bits)),
  unspecified: UNSPECIFIED,
  loopback: LOCALHOST,
  headerBytes: 20,
  minMtu: 68,
  defaultMetric: 0,
  sysctlPrefix: "net.ipv4.",
};

/** Internet Protocol version 6. */
export const IPV6: Family = {
  name: "IPv6",
  bits: 128,
  fromBits: ipv6,
  unspecified: ipv6(0n),
  loopback: ipv6(1n),
  headerBytes: 40,
  minMtu: 1280,
  defaultMetric: 1024,
  sysctlPrefix: "net.ipv6.",
};

/** Both, IPv4 first. */
export const FAMILIES: readonly Family[] = [IPV4, IPV6];

/** The family of an address. */
export function familyOf(address: Ip): Family {
  return isIPv6(address) ? IPV6 : IPV4;
}
