import {
  hostPrefix,
  type IPv4,
  ipv4,
  type Mac,
  type Prefix,
  prefixKey,
  prefixOfKey,
} from "#model/ip/index.js";

/**
 * An address, a network or an Ethernet address of a fleet as one key: equal exactly where the facts that they stand for are. An address and
 * the network that holds it alone are one name.
 */
export type Name = IPv4 | number | Mac;

/** Addresses are below, networks from here on: by `prefixKey`. */
const NETWORKS = 2 ** 40;

/** The name of a network. */
export function networkName(network: Prefix): Name {
  return network.length === 32 ? network.address : NETWORKS + prefixKey(network);
}

/** The network that a name stands for; null for an address or a MAC. */
export function networkOfName(name: Name): Prefix | null {
  return typeof name === "number" && name >= NETWORKS ? prefixOfKey(name - NETWORKS) : null;
}

/** The network that a name stands for, or the one that holds its address alone. */
export function prefixOfName(name: Exclude<Name, Mac>): Prefix {
  return networkOfName(name) ?? hostPrefix(ipv4(Number(name)));
}
