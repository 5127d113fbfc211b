import { hostPrefix, type Ip, ipv4, type Mac, type Prefix, prefixKey, prefixOfKey } from "#model/ip/index.js";

/**
 * An address, network or MAC address as one key. Keys are equal exactly if their values are. An address and its /32 network are the
 * same name.
 */
export type Name = Ip | number | Mac;

/** Addresses are below this value; networks start here, by `prefixKey`. */
const NETWORKS = 2 ** 40;

/** The name of a network. */
export function networkName(network: Prefix): Name {
  return network.length === 32 ? network.address : NETWORKS + Number(prefixKey(network));
}

/** The network that a name stands for; null for an address or a MAC. */
export function networkOfName(name: Name): Prefix | null {
  return typeof name === "number" && name >= NETWORKS ? prefixOfKey(name - NETWORKS) : null;
}

/** The network that a name represents, or the /32 of its address. */
export function prefixOfName(name: Exclude<Name, Mac>): Prefix {
  return networkOfName(name) ?? hostPrefix(ipv4(Number(name)));
}
