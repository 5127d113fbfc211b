/**
 * The languages of packet filters: what `iptables-save`, `ipset save` and `nft -j list ruleset` print, and the table of IPVS.
 *
 * For: one kind of rule out of all of them, shared by snapshots and by the dialects whose files speak of a firewall.
 * Not for: what a packet makes of the rules (`simulate/dataplane`), IPv6.
 * Law: a word that is not understood stays in its rule as `unknown`; a text that is cut or is none of these is named, never read in part.
 */

export { sayOfRules } from "./file-messages.js";
export type { RuleCache } from "./iptables-save.js";
export { newRuleCache } from "./iptables-save.js";
export { loadRules } from "./load-rules.js";
export type { FirewallInput } from "./read-firewall.js";
export { readFirewall } from "./read-firewall.js";
export { readNftRules, readNftTables } from "./read-nft-script.js";
export type { RuleFile } from "./read-restore.js";
export type { RuleScript } from "./read-script.js";
export { isRuleScript, readRuleScript } from "./read-script.js";
export { UNREAD_LABEL } from "./released-labels.js";
export { parseAddresses } from "./values.js";
export type { ChainWriter, RuleDraft } from "./write-rules.js";
export {
  combine,
  ESTABLISHED,
  INVALID,
  keepIpv6,
  openChain,
  ruleWord,
  unreadTarget,
  unreadTest,
} from "./write-rules.js";
