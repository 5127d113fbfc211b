import {
  familyOf,
  hostPrefix,
  IPV6,
  type IPv6,
  type Ip,
  ipv4,
  isIPv6,
  type Mac,
  type Prefix,
  prefixKey,
  prefixOfKey,
} from "#model/ip/index.js";

/**
 * An address, network or MAC address as one key. Keys are equal exactly if their values are. An address and its /32 or /128 network
 * are the same name.
 */
export type Name = Ip | number | Mac | `${string}/${number}`;

/** IPv4 addresses are below this value; their networks start here, by `prefixKey`. */
const NETWORKS = 2 ** 40;

/** The name of a network. */
export function networkName(network: Prefix): Name {
  const { address, length } = network;
  if (length === familyOf(address).bits) return address;
  return isIPv6(address) ? `${address}/${length}` : NETWORKS + Number(prefixKey(network));
}

/** Tells a MAC address from IPv6, which is also text. */
export function isMacName(name: Name): name is Mac {
  return typeof name === "string" && /^(?:\w\w:){5}\w\w$/.test(name);
}

/** The network that a name stands for; null for an address or a MAC. */
export function networkOfName(name: Name): Prefix | null {
  if (typeof name === "string") return name.includes("/") ? parseName(name) : null;
  return typeof name === "number" && name >= NETWORKS ? prefixOfKey(name - NETWORKS) : null;
}

/** The network that a name represents, or that of its address alone. */
export function prefixOfName(name: Exclude<Name, Mac>): Prefix {
  if (typeof name === "string") return parseName(name);
  return networkOfName(name) ?? hostPrefix(ipv4(Number(name)));
}

/** The text is canonical already. */
function parseName(name: string): Prefix {
  const [address, length = IPV6.bits] = name.split("/");
  return { address: address as IPv6, length: Number(length) };
}
