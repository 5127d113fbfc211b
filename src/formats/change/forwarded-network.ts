import { parseNetwork } from "#formats/document/index.js";
import { defaultPrefix, type Family, IPV4, parseIp } from "#model/ip/index.js";
import type { ForwardedNetwork } from "./change.js";

/**
 * Reads a network that a router forwards. The family says what `default` means.
 *
 * @returns null if the text is invalid.
 * @example parseForwarded("10.9.0.0/16 via 10.0.0.9")
 */
export function parseForwarded(text: string, family: Family = IPV4): Omit<ForwardedNetwork, "source"> | null {
  const [network = "", via, hop = "", ...rest] = text.trim().split(/\s+/);
  const destination = network === "default" ? defaultPrefix(family) : parseNetwork(network);
  if (destination === null || rest.length > 0) return null;
  if (via === undefined) return { destination, gateway: null };
  const gateway = parseIp(hop);
  return via === "via" && gateway !== null ? { destination, gateway } : null;
}
