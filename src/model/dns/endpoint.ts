import { formatIp, formatUrlHost, type Ip, isIPv6, isOnEveryLink, parseIp } from "#model/ip/index.js";

/** Where and how a DNS server is asked. Each null stands for the resolver's default. */
export interface DnsEndpoint {
  readonly ip: Ip;
  readonly port: number | null;
  /** The name or index of the interface that leads to it. */
  readonly zone: string | null;
  /** The name in its certificate. */
  readonly name: string | null;
  readonly transport: "udp" | "tls" | null;
}

/** The port of plain DNS; RFC 1035, 4.2. */
export const DNS_PORT = 53;
const DNS_OVER_TLS_PORT = 853;
const MAX_PORT = 65_535;

/** Reads `ADDRESS[%INTERFACE]`, as in resolv.conf(5). Only IPv6 may name an interface. */
export function parsePlainServer(word: string): DnsEndpoint | null {
  const server = matchServer(/^(?<address>[^%\s]+)(?:%(?<zone>[\w.-]+))?$/, word);
  return server !== null && (server.zone === null || isIPv6(server.ip)) ? server : null;
}

/** Reads `ADDRESS[:PORT][%INTERFACE][#NAME]`. IPv6 has brackets exactly if a port follows; systemd's socket-netlink.c. */
export function parseSystemdServer(word: string): DnsEndpoint | null {
  return (
    matchServer(/^(?<address>[^%#\s]+)(?:%(?<zone>[\w.-]+))?(?:#(?<name>.+))?$/, word) ??
    matchServer(
      /^(?:(?<address>[\d.]+)|\[(?<ipv6>[^\]]+)\]):(?<port>\d+)(?:%(?<zone>[\w.-]+))?(?:#(?<name>.+))?$/,
      word,
    )
  );
}

/** Reads `ADDRESS[#NAME]`, `dns+udp://ADDRESS[:PORT]` or `dns+tls://ADDRESS[:PORT][#NAME]`; NetworkManager's nm_dns_uri_parse. */
export function parseServerUri(word: string): DnsEndpoint | null {
  return (
    matchServer(/^(?:(?<address>[\d.]+)|(?<ipv6>[^%#]+)(?:%(?<zone>[\w.-]+))?)(?:#(?<name>.+))?$/, word) ??
    matchServer(
      /^dns\+(?<scheme>udp|tls):\/\/(?:(?<address>[\d.]+)|\[(?<ipv6>[^%\]]+)(?:%(?<zone>[\w.-]+))?\])(?::(?<port>\d+))?(?:#(?<name>.+))?$/,
      word,
    )
  );
}

/** Reads `[/DOMAINS/]ADDRESS[%INTERFACE][#PORT][@SOURCE]`; dnsmasq(8), `--server`. */
export function parseDnsmasqServer(word: string): DnsEndpoint | null {
  const server = matchServer(
    /^(?<address>[^%#@]+)(?:%(?<zone>[\w.-]+))?(?:#(?<port>\d+))?(?:@.+)?$/,
    word.slice(word.lastIndexOf("/") + 1),
  );
  return server && { ...server, transport: "udp" };
}

/** Whether such a value names a server. `/lan/` keeps a domain local, and `/lan/#` sends it to the usual servers. */
export function isDnsmasqForward(word: string): boolean {
  return !/(?:^|\/)#?$/.test(word);
}

function matchServer(syntax: RegExp, word: string): DnsEndpoint | null {
  const { address, ipv6, port, zone = null, name = null, scheme } = syntax.exec(word)?.groups ?? {};
  const ip = parseIp(address ?? ipv6 ?? "");
  if (ip === null || (ipv6 !== undefined && !isIPv6(ip))) return null;
  const number = port === undefined ? null : Number(port);
  if (number !== null && (number < 1 || number > MAX_PORT)) return null;
  return { ip, port: number, zone, name, transport: scheme === "udp" || scheme === "tls" ? scheme : null };
}

/** The protocol and port of the queries to a server. */
export function dnsPortOf({ port, transport }: DnsEndpoint): {
  readonly protocol: "tcp" | "udp";
  readonly number: number;
} {
  return transport === "tls"
    ? { protocol: "tcp", number: port ?? DNS_OVER_TLS_PORT }
    : { protocol: "udp", number: port ?? DNS_PORT };
}

/** Writes what a query needs, for `parseSystemdServer`: the address, any port but 53, and the interface of a link-local address. */
export function formatDnsServer({ ip, port, zone }: DnsEndpoint): string {
  const address = port === null || port === DNS_PORT ? formatIp(ip) : `${formatUrlHost(ip)}:${port}`;
  return zone !== null && isOnEveryLink(ip) ? `${address}%${zone}` : address;
}

/** The bare address in such a text. */
export function addressOfDnsServer(text: string): string {
  const server = parseSystemdServer(text);
  return server === null ? text : formatIp(server.ip);
}
