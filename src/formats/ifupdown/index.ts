/**
 * Debian's /etc/network/interfaces, as ifupdown and ifupdown2 (Proxmox VE) read it.
 *
 * For: the effect of the stanzas and their `up` lines at boot, as kernel operations and facts with source locations.
 * Not for: templates, mapping scripts, firewalls.
 * Law: no text makes a reader throw; anything not understood becomes an issue.
 */
export type { IfaceStanza, InterfaceOption, InterfacesDocument, Stanza, Word } from "./document.js";
export type { Flavour } from "./draft.js";
export { editIfupdown } from "./edit.js";
export { findMissingHelpers, listNicStanzas, writeInterfacesLinks } from "./edit-links.js";
export { parseInterfaces } from "./parse.js";
export { readIfupdown } from "./read.js";
export { parseInterfacesStatements } from "./statements.js";
