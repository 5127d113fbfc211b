/**
 * The firewall rules that a change touches: found, judged, and edited.
 *
 * For: rules that name an old address, ports that the new network needs, rules that differ between both ends.
 * Not for: reading rules (`formats/netfilter`), or leading a packet through them (`simulate/dataplane/netfilter`).
 * Law: no plan relies on a rule that is not in force yet.
 */

export { editRules, nameUnedited } from "./edit-rules.js";
export type { AddressSpan } from "./held-rules.js";
export { describeLostLogins } from "./judge-logins.js";
export { findRuleFaults, judgeRules } from "./judge-rules.js";
export { findRenumbering, holds, leaves, type MovedAddress } from "./moves.js";
export { type EditableRuleFiles, readersOf } from "./rule-files.js";
export { findRuledHosts } from "./with-rules.js";
