/**
 * The one question that every command asks of a change: does it keep what works and what is in use, in each state?
 *
 * For: finding a safe order, checking the order in a plan file, trying advice, choosing the peers that gates watch, and
 * simulating clients after a guarded step.
 * Not for: the wording of a verdict (`verdict`), or reading hosts.
 * Law: an order that loses or interrupts something in use is refused, whoever asks.
 */

export { checkClients, type HarmedClient, listClients } from "./check-clients.js";
export { checkConnections, type ReplayedPlan, reopenChange } from "./check-connections.js";
export { checkContainers } from "./check-containers.js";
export { checkOrder, type OrderCheck, orderOf } from "./check-order.js";
export { choosePeersInUse } from "./choose-peers-in-use.js";
export { findLostProbes, type LostProbe, type ProbedFlow } from "./find-lost-probes.js";
export {
  compareTarget,
  findSafeOrder,
  listDoubtedFlows,
  type SafeOrder,
  weighPackets,
} from "./find-safe-order.js";
export { withTriedAdvice } from "./print-advice.js";
export { type Reproof, reprovePlan } from "./reprove.js";
export { reproveRollback } from "./reprove-rollback.js";
