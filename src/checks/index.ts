/**
 * Finds what is wrong with a network. Each rule has its own file, with a name, an explanation, evidence and a fix.
 *
 * For: findings about a snapshot, from configuration or live, alone or as the target of a change.
 * Not for: what happens between two snapshots (`plan/proof`).
 * Law: a rule is a pure function of its input; an unknown gives a note or nothing, never an error.
 *
 * Folders:
 * - `rules`: one file for each check.
 * - `facts`: facts that several checks need.
 * - `findings`: the structure of a rule and of its evidence.
 */
export { buildCheckInput } from "./check-input.js";
export { findUnmetNeeds } from "./facts/cluster-needs.js";
export {
  checkNeighbourMac,
  findDuplicateAddresses,
  findDuplicateMacs,
  findOddLengths,
  findOddMtus,
} from "./facts/conflicts.js";
export { whyK3sDoesNotStart } from "./facts/k3s-start.js";
export { modelPings } from "./facts/measured-pings.js";
export { sourceOfMtu } from "./facts/mtu-source.js";
export {
  adviseOnStranded,
  describeStranded,
  findPodNetworkMove,
  findStrandedNodes,
  type PodNetworkMove,
} from "./facts/pod-network-ends.js";
export { detectAddress, splitDetection } from "./facts/pod-network-nodes.js";
export {
  adviseOnMisheld,
  describeMisheld,
  findMisheldServices,
  type MisheldService,
} from "./facts/service-holders.js";
export { addressesOf, isOfDelegation, type PlacedAddress } from "./facts/topology.js";
export type { Advice, CheckInput, CheckRule, Finding, FindingSeverity } from "./findings/rule.js";
export { HARMS, nameOfFinding } from "./findings/rule.js";
export { causesFirst, isSymptom } from "./findings/symptoms.js";
export { isOfMeasurement } from "./rules/measured-differs.js";
export { isOfUnknownRule } from "./rules/rule-not-understood.js";
export { vrrpBlocked } from "./rules/vrrp-blocked.js";
export { RULES, runChecks } from "./run-checks.js";
