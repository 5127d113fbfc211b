/**
 * The DHCP server of dnsmasq, also as Pi-hole sets it up.
 *
 * For: its ranges, and the address, mask, router and routes that it keeps for a client.
 * Not for: DNS, IPv6, booting over the network, or the host's own links: those stand in its other files.
 * Law: no text makes the reader throw; a reservation whose address hangs on what the client says is left out, never guessed.
 */
export { editDnsmasq } from "./edit.js";
export { readDnsmasq } from "./read.js";
export { parseDnsmasqStatements } from "./statements.js";
