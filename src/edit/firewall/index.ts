/**
 * Finds, checks and edits the firewall rules that a change affects.
 *
 * For: rules that refer to an old address, ports that the new network needs, rules that differ before and after, also in
 * files that only a guarded step names.
 * Not for: reading rules (`formats/netfilter`), or running a packet through them (`simulate/dataplane/netfilter`).
 * Law: no plan relies on a rule that is not loaded yet, unless its own first steps load it.
 */

export { isAdmittedBeforeUfw } from "./admitted-links.js";
export { findNewlyClosed } from "./closed-ports.js";
export { withCopiedRules } from "./copied-rules.js";
export { findRuleDifferences } from "./differences.js";
export { editRules, nameUnedited } from "./edit-rules.js";
export {
  type EvaluatedRules,
  evaluateRules,
  findRuleFaults,
  findUnfollowedCommands,
  listRuledHosts,
  loadChangedRules,
  loadRestartedRules,
} from "./evaluate-rules.js";
export type { AddressSpan } from "./held-rules.js";
export { findAllMoves, holds, leaves, type MovedAddress } from "./moves.js";
export { keepOpen, openFirewalls } from "./open-first.js";
export { type EditableRuleFiles, readersOf } from "./rule-files.js";
export { findRuledHosts } from "./with-rules.js";
