import { type Family, IPV4 } from "#model/ip/index.js";

/** A class of fault, whether it is found in a paste or in a fleet. */
export interface FaultDescription {
  readonly title: string;
  /** The names under which `check` reports this fault, or the risk of it. */
  readonly checks?: readonly string[];
  /** An alternative cause with the same symptoms. */
  readonly rival: string;
  /** The command that confirms the fault, and what it then shows. Words such as INTERFACE and ADDRESS are placeholders. */
  readonly decide: readonly [command: string, shows: string];
}

/** Faults by class. One that fleets can have in either family is a function of its terms. */
export type FaultTable<K extends string = string> = Readonly<
  Record<K, FaultDescription | ((terms: FamilyTerms) => FaultDescription)>
>;

/** The tools and words in which texts about the two families differ. */
export interface FamilyTerms {
  readonly ip: string;
  readonly arp: string;
  readonly iptables: string;
  /** The full name of the sysctl. */
  readonly forwarding: string;
  /** An address that only a default route covers. */
  readonly outside: string;
  /** The command that shows who answers for an address. Only `arping` needs the flags. */
  readonly solicit: (flags: string, link: string, address: string) => string;
}

/** The terms of a family. */
export function termsOf(family: Family): FamilyTerms {
  return family === IPV4 ? OF_IPV4 : OF_IPV6;
}

const OF_IPV4: FamilyTerms = {
  ip: "ip",
  arp: "ARP",
  iptables: "iptables",
  forwarding: "net.ipv4.ip_forward",
  outside: "192.0.2.1",
  solicit: (flags, link, address) => `arping ${flags} -I ${link} ${address}`,
};

const OF_IPV6: FamilyTerms = {
  ip: "ip -6",
  arp: "NDP",
  iptables: "ip6tables",
  forwarding: "net.ipv6.conf.all.forwarding",
  outside: "2001:db8::1",
  solicit: (_, link, address) => `ndisc6 -m ${address} ${link}`,
};
