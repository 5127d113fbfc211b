import { contains, type IPv4, type Prefix, parsePrefix } from "#model/ip/index.js";

/** RFC 1918. Addresses of 100.64.0.0/10 belong to providers and tunnels, and other ones to anybody. */
const PRIVATE: readonly Prefix[] = ["10.0.0.0/8", "172.16.0.0/12", "192.168.0.0/16"].flatMap(
  (text) => parsePrefix(text) ?? [],
);

/** Whether an address belongs to a network of one's own, where a login may be tried at a neighbour that nobody has named. */
export function isPrivate(ip: IPv4): boolean {
  return PRIVATE.some((network) => contains(network, ip));
}
