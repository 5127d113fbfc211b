/**
 * firewalld's files: its settings, and the XML of zones, policies, services, IP sets and direct rules.
 *
 * For: the rules that firewalld loads at boot, and the text edits that give a zone new sources or stand for a command. The files are found in a host's own
 * directory, without an entry in the fleet file.
 * Not for: runtime settings, which only a snapshot shows, or deciding which addresses move (`edit/firewall`).
 * Law: the rules decide like those that the real firewalld loads from the same files.
 */

export { addNewEntries, type MovedWord, moveAddresses, withoutSecrets } from "./edit.js";
export { findFirewalldFiles, findFirewalldPath } from "./paths.js";
export { readFirewalld } from "./read.js";
export { runFirewallCmd } from "./run-command.js";
