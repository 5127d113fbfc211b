import { type Family, IPV6 } from "#model/ip/index.js";

const OF_IPV4 = { discovery: "ARP", cache: "ARP", ip: "ip", forwarding: "net.ipv4.ip_forward" };
const OF_IPV6 = {
  discovery: "neighbour discovery",
  cache: "neighbour",
  ip: "ip -6",
  forwarding: "net.ipv6.conf.all.forwarding",
};

/** The terms and commands in which findings of the two families differ. */
export function wordsOf(family: Family): Readonly<typeof OF_IPV4> {
  return family === IPV6 ? OF_IPV6 : OF_IPV4;
}
