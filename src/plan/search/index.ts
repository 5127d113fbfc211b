/**
 * Turns the difference between two snapshots into phases of steps: each host's stages, constraints, strategies.
 *
 * For: proposing the shortest safe order; every proposal is checked by a proof that the caller supplies.
 * Not for: proving (`plan/proof`), applying (`apply/engine`), or wording (`output/results`).
 * Law: nothing unproved is ever called safe; impossible, gave up and unknown are different answers.
 *
 * Folders:
 * - `phases`: the types of a plan, and the solver that puts stages into phases.
 * - `search`: proposes phases, and learns from the proof's counterexamples.
 * - `temporary-settings`: finds temporary settings that make an order possible.
 * - `strategies`: each strategy's requirements, and the restart batches of cluster members.
 * - `wiring`: models changes of cables and switch ports as hosts.
 */

export { lastPhaseOf } from "./phases/last-phase.js";
export type {
  Foresee,
  HostChange,
  Phase,
  PhaseAnswer,
  PhaseCounterexample,
  PhaseQuestion,
  Prove,
  ProvedPhase,
  Search,
  Step,
  Strategy,
} from "./phases/plan.js";
export {
  allowedStages,
  askEnd,
  askPhases,
  type StagedChange,
  type Staging,
  statesOf,
  wholeStages,
} from "./phases/staging.js";
export {
  type PlacedTemporarySetting,
  TEMPORARY_KINDS,
  type TemporaryKind,
} from "./phases/temporary-setting.js";
export { findChanges, type PlanProblem, planChange, type Tried } from "./plan-change.js";
export { agentsAtOnce } from "./strategies/batch-order.js";
export { type ClaimedBatches, checkBatches } from "./strategies/check-batches.js";
export { peerInvariants, withPeers } from "./strategies/etcd-peers.js";
export { findOtherCni } from "./strategies/pod-network.js";
export {
  findAway,
  findEtcdMembers,
  findLoneServer,
  findTightClusters,
  type QuorumQuestion,
} from "./strategies/quorum.js";
export { carriersOf, findMemberTurn, touchesLink } from "./strategies/quorum-links.js";
export {
  buildEndRequirements,
  type FlowRating,
  type RateFlow,
  stageChange,
} from "./strategies/requirements.js";
export { crossesInIpv6, findCrossing } from "./temporary-settings/cross-subnets.js";
export type {
  AskFlow,
  TemporaryEffort,
  WalkedCounterexample,
} from "./temporary-settings/temporary-setting-search.js";
export { isWiringHost, joinWiring, resolveWiring } from "./wiring/wiring.js";
export { PLUG, placeOfLink, type WiringPart, wiringPartOf } from "./wiring/wiring-hosts.js";
