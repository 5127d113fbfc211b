/**
 * Firewall formats: the output of `iptables-save`, `ip6tables-save`, `ipset save` and `nft -j list ruleset`, and the IPVS table.
 *
 * For: converting them all to one rule type, shared by snapshots and by the config formats that configure a firewall.
 * Not for: evaluating rules against a packet (`simulate/dataplane`).
 * Law: a word that is not understood stays in its rule as `unknown`; a truncated or unrecognised text is reported, never read in part.
 */

export { sayOfRules } from "./file-messages.js";
export { NETFILTER_FORMAT } from "./format.js";
export { parseIptablesCommand } from "./iptables-command.js";
export type { RuleCache } from "./iptables-save.js";
export { newRuleCache } from "./iptables-save.js";
export { loadRules, selectorOf, withoutPlaces } from "./load-rules.js";
export type { FirewallInput } from "./read-firewall.js";
export { readFirewall } from "./read-firewall.js";
export { readNftRules, readNftTables } from "./read-nft-script.js";
export { type RuleFile, readRestore } from "./read-restore.js";
export { toolOfSavedRules } from "./read-saved-rules.js";
export type { RuleScript } from "./read-script.js";
export { findUnreadIpv6, isRuleScript, readRuleScript } from "./read-script.js";
export { UNREAD_LABEL } from "./released-labels.js";
export { renderFirewalls } from "./rule-files.js";
export { listSavedCommands, runCommands } from "./run-commands.js";
export { findRefusedForm } from "./saved-form.js";
export { splitScript } from "./split-script.js";
export { parseAddresses, parseAddressRange, parseIcmp } from "./values.js";
export type { ChainWriter, RuleDraft } from "./write-rules.js";
export {
  blindIpv6,
  combine,
  ESTABLISHED,
  forBothFamilies,
  INVALID,
  icmpTests,
  isForeignAddress,
  openChain,
  ruleWord,
  unreadTarget,
  unreadTest,
} from "./write-rules.js";
