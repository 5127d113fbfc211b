/**
 * From the difference of two snapshots to phases of steps: stages of each host, constraints, strategies.
 *
 * For: proposing the shortest safe way; every proposal is judged by a proof that the caller gives.
 * Not for: proving (`prove`), carrying out (`rollout`), or wording (`report`).
 * Law: what is not proved is never called safe; impossible, gave up and unknown are different answers.
 */

export { type Difference, findDifference } from "./difference/difference.js";
export { findWayBetween } from "./difference/etcd-operations.js";
export { findIpv6Difference, type Ipv6Side } from "./difference/ipv6-difference.js";
export { findDisturbedLinks, findIpv6Steps, type Ipv6Step } from "./difference/ipv6-steps.js";
export { isOtherType } from "./difference/link-operations.js";
export { findOrderedDifference } from "./difference/primary-order.js";
export { findDisturbedRoutes } from "./difference/route-operations.js";
export { describeDifference, holdsTarget } from "./difference/sameness.js";
export { keepSecondaries } from "./difference/sysctl-operations.js";
export type {
  AskFlow,
  FlowWalk,
  HelperEffort,
  HelperSearch,
  WalkedWitness,
} from "./helper-stages/helper-stage-search.js";
export type { HostRange, HostStage, Layering, Mover, Precedence } from "./phases/constraints.js";
export {
  HELPER_KINDS,
  type HelperKind,
  type HelperStage,
  type OperationRange,
  type PlacedHelper,
} from "./phases/helper-stage.js";
export { lastPhaseOf } from "./phases/last-phase.js";
export type {
  DemandOf,
  Foresee,
  HostChange,
  Phase,
  PhaseAnswer,
  PhaseQuestion,
  PhaseWitness,
  Prove,
  ProvedPhase,
  Search,
  Step,
  Strategy,
} from "./phases/plan.js";
export { allowedStages, askEnd, wholeStages } from "./phases/staging.js";
export { type Changes, findChanges, type PlanProblem, planChange, type Tried } from "./plan-change.js";
export { type ClaimedTurns, checkTurns } from "./strategies/check-turns.js";
export {
  buildDemands,
  buildEndDemands,
  collectMembers,
  type FlowRating,
  type Members,
  type RateFlow,
} from "./strategies/demands.js";
export { peerInvariants, withPeers } from "./strategies/etcd-peers.js";
export { findOtherCni } from "./strategies/pod-network.js";
export {
  findAway,
  findEtcdMembers,
  findLoneServer,
  findTightClusters,
  majorityOf,
  type QuorumQuestion,
} from "./strategies/quorum.js";
export { agentsAtOnce } from "./strategies/turn-order.js";
export { isWiringHost, type JoinedWiring, joinWiring, resolveWiring } from "./wiring/wiring.js";
export { segmentOfLink, type WiringPart, wiringPartOf } from "./wiring/wiring-hosts.js";
