import { DEFAULT_PREFIX, type Prefix, parseIpCidr, prefix } from "#model/ip/index.js";

/**
 * Reads `10.0.0.0/16`.
 *
 * @returns null if it is not a network, or if host bits are set: we do not guess which was meant.
 */
export function parseNetwork(text: string): Prefix | null {
  const cidr = parseIpCidr(text);
  if (cidr === null) return null;
  const network = prefix(cidr.address, cidr.length);
  return network.address === cidr.address ? network : null;
}

/** Parses a text that the schema has accepted, so a failure is a bug. */
export function parseChecked<T>(parse: (text: string) => T | null, text: string): T {
  const parsed = parse(text);
  if (parsed === null) throw new TypeError(`the schema let \`${text}\` pass`);
  return parsed;
}

/** Reads a network, or `default` for 0.0.0.0/0 as in ip-route(8); null for any other text. */
export function parseDestination(text: string): Prefix | null {
  return text === "default" ? DEFAULT_PREFIX : parseNetwork(text);
}
