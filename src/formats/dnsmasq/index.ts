/**
 * The dnsmasq DHCP server, including Pi-hole's setup.
 *
 * For: its ranges, and the address, mask, router and routes that it reserves for a client; new addresses in its files.
 * Not for: what its records mean, IPv6, network boot, or the host's own links, which are in its other files.
 * Law: no text makes the reader throw; a reservation whose address depends on what the client sends is omitted, never guessed.
 */

export { DNSMASQ_FORMAT } from "./format.js";
export { readDnsmasq } from "./read.js";
export { bindsAtStart, listDnsmasqAddresses, listenAlsoOn, renumberDnsmasq } from "./renumber.js";
