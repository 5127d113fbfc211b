import type { DnsEndpoint } from "#model/dns/index.js";
import { isLoopbackIp } from "#model/ip/index.js";
import type { LinkName } from "./identifiers.js";
import type { Source } from "./issue.js";

/** Where libc reads its DNS settings. */
export const RESOLV_CONF = "/etc/resolv.conf";

/** The DNS settings of one stanza, unit, profile or file. No proof covers them. */
export interface DnsConfiguration {
  /**
   * - `client`: the host sends its own queries there.
   * - `inactive`: it would, but no boot is known to activate this stanza, unit or profile.
   * - `upstream`: a resolver on the host forwards there, or asks there only for some domains or as a last resort.
   * - `announced`: its DHCP server tells other hosts to ask there.
   * - `cleared`: a later, empty assignment takes them back. Only a renumbering cares, since that line may be removed one day.
   */
  readonly role: "client" | "inactive" | "upstream" | "announced" | "cleared";
  /** null for the whole host, or if the interface is not known. */
  readonly link: LinkName | null;
  readonly servers: readonly StatedDnsServer[];
  /** What is written in the place of a server, but is invalid or cannot be evaluated. */
  readonly unread: readonly DnsWord[];
  readonly search: readonly string[];
  /** False if the files turn off the servers of an IPv4 lease. */
  readonly usesLease: boolean;
  /** They turn off only its servers. networkd has another switch for its search domains, and NetworkManager has one for both. */
  readonly keepsLeaseDomains?: true;
  readonly source: Source;
}

/** A server in a file. `source` is at or before its address, and several servers of one list may share it. */
interface StatedDnsServer extends DnsEndpoint {
  readonly source: Source;
}

/** One item of a list of servers, as it is written. */
export interface DnsWord {
  readonly value: string;
  readonly source: Source;
}

/** Fills in what a reader leaves out: the settings are the host's own, and the lists are empty. */
export function buildDns(source: Source, given: Partial<DnsConfiguration>): DnsConfiguration {
  return {
    role: "client",
    link: null,
    servers: [],
    unread: [],
    search: [],
    usesLease: true,
    source,
    ...given,
  };
}

/** Reads a list of servers in one syntax. Each word ends up in one of the two results. */
export function readDnsServers(
  words: readonly DnsWord[],
  parse: (word: string) => DnsEndpoint | null,
): Pick<DnsConfiguration, "servers" | "unread"> {
  const servers: StatedDnsServer[] = [];
  const unread: DnsWord[] = [];
  for (const word of words) {
    const endpoint = parse(word.value);
    if (endpoint === null) unread.push(word);
    else servers.push({ ...endpoint, source: word.source });
  }
  return { servers, unread };
}

/** Whether the settings differ from those of a file that says nothing about DNS. */
export function statesDns({ servers, unread, search, usesLease }: DnsConfiguration): boolean {
  return servers.length + unread.length + search.length > 0 || !usesLease;
}

/** The settings once for each interface that gets them, or once as inactive if none does. */
export function dnsOnLinks(dns: DnsConfiguration, links: readonly LinkName[]): readonly DnsConfiguration[] {
  if (links.length > 0) return links.map((link) => ({ ...dns, link }));
  return [dns.role === "client" ? { ...dns, role: "inactive" } : dns];
}

/**
 * The servers on other machines that a host itself may ask. Those of an inactive unit count: it may match a NIC that the fleet file
 * does not describe.
 */
export function listRemoteServers(
  dns: readonly DnsConfiguration[] = [],
  roles: readonly DnsConfiguration["role"][] = ["client", "inactive"],
): readonly StatedDnsServer[] {
  return dns
    .flatMap(({ role, servers }) => (roles.includes(role) ? servers : []))
    .filter(({ ip }) => !isLoopbackIp(ip));
}
