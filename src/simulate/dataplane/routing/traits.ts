import { type Family, IPV4 } from "#model/ip/index.js";

/** The numbers and words in which the walks of the two families differ. Where the kernel's logic differs, see the `ipv6-*` files. */
export interface Traits {
  /** The rules of a new namespace. */
  readonly ruleCount: number;
  /** The sysctl that makes a host ignore pings. */
  readonly ignoreEcho: string;
  /** The headers of each fragment. */
  readonly fragmentBytes: number;
  /** The maximum size of an ICMP error; icmp_send and icmp6_send. */
  readonly errorBytes: number;
  /** Lower path MTUs are raised to this, and packets may then be fragmented; ip_rt_min_pmtu and IPV6_MIN_MTU. */
  readonly leastPathMtu: number;
  readonly words: Readonly<Record<"arp" | "cache" | "request" | "reply" | "icmp" | "ttl" | "lease", string>>;
}

/** The traits of a family. */
export function traitsOf(family: Family): Traits {
  return family === IPV4 ? OF_IPV4 : OF_IPV6;
}

const OF_IPV4: Traits = {
  ruleCount: 3,
  ignoreEcho: "icmp_echo_ignore_all",
  fragmentBytes: 20,
  errorBytes: 576,
  leastPathMtu: 552,
  words: {
    arp: "ARP",
    cache: "ARP",
    request: "ARP request",
    reply: "ARP reply",
    icmp: "ICMP",
    ttl: "TTL",
    lease: "DHCP",
  },
};

const OF_IPV6: Traits = {
  ruleCount: 2,
  ignoreEcho: "icmp.echo_ignore_all",
  fragmentBytes: 48,
  errorBytes: 1280,
  leastPathMtu: 1280,
  words: {
    arp: "NDP",
    cache: "neighbour",
    request: "neighbour solicitation",
    reply: "neighbour advertisement",
    icmp: "ICMPv6",
    ttl: "hop limit",
    lease: "SLAAC or DHCPv6",
  },
};
