/**
 * Debian's /etc/network/interfaces, as ifupdown and ifupdown2 (Proxmox VE) read it.
 *
 * For: the effect of the stanzas and their `up` lines at boot, as kernel operations and facts with source locations.
 * Not for: templates, mapping scripts, firewalls.
 * Law: no text makes a reader throw; anything not understood becomes an issue.
 */
export type { IfaceStanza, InterfaceOption, InterfacesDocument, Stanza, Word } from "./document.js";
export type { Flavour } from "./draft.js";
export { findMissingHelpers, listNicStanzas } from "./edit-links.js";
export { IFUPDOWN_FORMAT } from "./format.js";
export { parseInterfaces } from "./parse.js";
export { readIfupdown } from "./read.js";
