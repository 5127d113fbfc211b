/**
 * ufw's files: two of settings, and three of iptables text for each family.
 *
 * For: the rules that ufw loads at boot, and what its commands do to them. The files are found in a host's own directory, without an entry in the fleet file.
 * Not for: editing them, or ufw's sysctls and scripts. So a change of these files is always guarded, never proved.
 * Law: the rules decide like those that the real ufw loads from the same files.
 */

export { parseUfwCommand } from "./parse-command.js";
export { findUfwPaths, STOCK_UFW_SYSCTLS, UFW_PATHS } from "./paths.js";
export { readStoredUfw, readUfw } from "./read.js";
export { countUfwRules, runUfw } from "./run-commands.js";
