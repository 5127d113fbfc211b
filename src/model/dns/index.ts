/**
 * The ways in which programs write the address of a DNS server.
 *
 * For: readers, so that nothing else has to search a text for servers.
 * Not for: proofs, which know no names, or queries (`hosts/probe`).
 * Law: a text that is not a server's address gives null, and never a guess.
 */
export {
  addressOfDnsServer,
  DNS_PORT,
  type DnsEndpoint,
  dnsPortOf,
  formatDnsServer,
  isDnsmasqForward,
  parseDnsmasqServer,
  parsePlainServer,
  parseServerUri,
  parseSystemdServer,
} from "./endpoint.js";
