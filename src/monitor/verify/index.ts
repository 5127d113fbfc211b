/**
 * The expected connectivity between hosts, and how measurements differ from it.
 *
 * For: `verify`: which pairs get which probes, the simulator's prediction for each, and grouping the differences for the operator.
 * Not for: querying hosts (`hosts/probe`), showing results (`output/results`), or reading the network (`commands`).
 * Law: if the simulator's result is unknown, the pair neither agrees nor differs, except between IPv6 neighbours; an unmeasured pair
 * is not a loss.
 */

export {
  describeComponent,
  findNeededComponents,
  isFailed,
  membersWithComponents,
  type NeededComponent,
} from "./components.js";
export type { EvaluatedPair, EvaluatedPairs, Outcome, Verification } from "./evaluate-pairs.js";
export { evaluatePairs, joinFamilies } from "./evaluate-pairs.js";
export { expectIpv6, withDuplicatesLost } from "./expect-ipv6.js";
export type { Expectation, ExpectedPair } from "./expect-pairs.js";
export { expectPairs } from "./expect-pairs.js";
export type { PairDestination, PairGroup } from "./group-pairs.js";
export { groupPairs } from "./group-pairs.js";
export { findMissingAddresses } from "./missing-addresses.js";
export { portOn, servedPort } from "./served-ports.js";
export type { VerifyScope } from "./verify-scope.js";
