/**
 * OpenWrt's UCI: /etc/config/network, `dhcp` and `firewall`.
 *
 * For: what netifd, swconfig, dnsmasq and fw4 make of these files at boot, as kernel operations and facts with their places.
 * Not for: wireless, the far ends of tunnels, or other files of /etc/config.
 * Law: no text makes a reader throw; what is not understood becomes an issue.
 */
export type { ServerAddress } from "./dhcp-pools.js";
export { optionWords, type UciDocument, type UciOption, type UciSection, type UciValue } from "./document.js";
export { UCI_FORMAT } from "./format.js";
export { parseUci } from "./parse.js";
export { readUci } from "./read.js";
