/**
 * Combines the search with the proof: turns two networks into a proved plan, or the reason why there is none.
 *
 * For: which flows must be kept, which strategy is tried, and the rollback.
 * Not for: ordering operations (`plan/search`), or checking the states of one phase (`plan/proof`).
 * Law: only what `plan/proof` has proved is called a plan.
 *
 * Folders:
 * - `guests`: what a host's unlisted guests can reach, and what they lose in a change.
 * - `independent`: the interfaces and routes that no flow meets together, whose stages the proof may join.
 * - `parts`: splits a change that has no live order as a whole, and joins the orders of its parts.
 * - `reach`: which flows a change can affect, if the model follows them only in part.
 * - `stand-ins`: the unknown flows that a change does affect, but for which proved flows stand.
 * - `switch`: what a change needs of the switches, and the trial that tests it first.
 */

export { buildStraightEvaluator } from "#plan/proof/index.js";
export type { NetworkEnds } from "#simulate/boot/index.js";
export {
  ANY_HOST,
  invariantOfName,
  markAccepted,
  nameOfInvariant,
  withoutAccepted,
} from "./accepted-flows.js";
export { avoidFailedStarts } from "./avoid-failed-starts.js";
export { type BadState, findBadState } from "./bad-state.js";
export {
  findBrokenFlows,
  findUnknownFlows,
} from "./broken-flows.js";
export { stageHosts } from "./change-to-rate.js";
export { clusterNetwork } from "./cluster-needs.js";
export { findCutGuests, findLastingLosses } from "./cut-guests.js";
export { expectFlows } from "./expected-flows.js";
export { type DifferingFlow, findMeasuredFlows } from "./find-measured-flows.js";
export { findPlan, findToldPlan } from "./find-plan.js";
export { findRefusedPeer } from "./find-refused-peer.js";
export { findUnforwarded } from "./find-unforwarded.js";
export { refuseGap } from "./forbidden-gaps.js";
export { buildWire, type FindLosses, type GuestLoss, watchGuests } from "./guests/guest-losses.js";
export { findBridgeExits, type WiredHost } from "./guests/guest-reach.js";
export { findInvariant, indexOwners, namedBy } from "./invariants.js";
export { keepFilters } from "./keep-filters.js";
export { canLeadIn, leadIn, withPhases } from "./lead-in.js";
export { findTriedHosts } from "./lease-trials.js";
export { routeTo } from "./moved-ways.js";
export { type AddressMoves, findAddressMoves, ownAddresses } from "./moving-hosts.js";
export { noteSettings } from "./note-endpoints.js";
export { buildWorldIn, stagedIn, stageIn } from "./one-family.js";
export { putOneHostFirst } from "./one-host-first.js";
export { findOutsideAddresses } from "./outside-addresses.js";
export { type PlanIntent, planIntent } from "./plan-intent.js";
export type {
  AdverseOutcome,
  BrokenFlow,
  ExpectedFlow,
  PlannedPhase,
  PlanOutcome,
  RefusedOutcome,
  TriedStrategy,
  UnknownOutcome,
} from "./plan-outcome.js";
export { about, named, refused, unproved } from "./plan-outcome.js";
export { type Change, prepareChange } from "./prepare-change.js";
export {
  buildProve,
  newWorkBudget,
  type PhaseGuard,
  type PlanCounterexample,
  type WorkBudget,
} from "./proof.js";
export { findIpv6Standing } from "./provable-ipv6.js";
export { findQuorumFlows } from "./quorum-flows.js";
export { isDelivered, isLost, type RatedChange } from "./rate-flows.js";
export { familiesOf, isExplained, type MeasuredFlow, rateMeasured, rateNetwork } from "./rate-measured.js";
export { findOtherTreatment } from "./reach/any-path.js";
export { type FlowReach, findReach } from "./reach/find-reach.js";
export { isOfCluster, LOWER_PODS_FIRST } from "./refuse-for-cluster.js";
export { findRetiredFlows } from "./retired-routers.js";
export { describeBackProblem, evaluateRollback } from "./rollback.js";
export { podLifeUnder } from "./running-pods.js";
export { settleEnds } from "./settle-ends.js";
export { listExpiring, listUnadvertised } from "./settle-leases.js";
export { surveyUnknown } from "./survey-unknown.js";
export { findNativeSteps } from "./switch/switch-steps.js";
export { describeUnlistedNics } from "./switch/unlisted-nics.js";
export { tryLeases } from "./try-leases.js";
export { isRollback, revertCommands, revertOperations } from "./undo-step.js";
export { findVipHolding, hasNixos, type VipHolding } from "./vip-holding.js";
