/**
 * What is expected between hosts, and what differs from it once it was measured.
 *
 * For: `verify`: which pairs are asked in which ways, what the simulator promises of each, and differences in groups that a person can read.
 * Not for: asking hosts (`hosts/probe`), showing results (`output/results`), or reading the network (`commands`).
 * Law: where the simulator does not know, nothing is expected, and the pair neither agrees nor differs; what was not measured is no loss.
 */
export type { Expectation, ExpectedPair } from "./expect-pairs.js";
export { expectPairs } from "./expect-pairs.js";
export type { PairDestination, PairGroup } from "./group-pairs.js";
export { groupPairs } from "./group-pairs.js";
export type { JudgedPair, Outcome, Verification } from "./judge-pairs.js";
export { judgePairs } from "./judge-pairs.js";
export type { VerifyScope } from "./verify-scope.js";
