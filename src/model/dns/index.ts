/**
 * A host's DNS settings, and the ways in which programs write the address of a server.
 *
 * For: what every reader keeps of DNS, so that nothing else has to search a text for servers.
 * Not for: proofs, which know no names, or queries (`hosts/probe`).
 * Law: whatever is written in the place of a server is either a server or kept as unread.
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
export {
  buildDns,
  type DnsConfiguration,
  type DnsWord,
  dnsOnLinks,
  listRemoteServers,
  RESOLV_CONF,
  readDnsServers,
  statesDns,
} from "./settings.js";
