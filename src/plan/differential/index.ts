/**
 * Compares what the start and the target of a change do with all packets and frames, one of each class.
 *
 * For: the traffic that no list names: other ports, pods, guests, machines outside the fleet, and what becomes of each use (`plan/uses`).
 * Not for: pings and the cluster's ports between hosts under the present rules, which `plan/planner` protects.
 * Law: a class that works now and is not known to work afterwards is a loss, unless it is private, unused, and only a default route covers it.
 */

export { findFrameLosses } from "./compare-frames.js";
export { compareConnections, comparePackets, type PacketComparison } from "./compare-packets.js";
export {
  describeLosses,
  describeNeededLosses,
  isCertainLoss,
  refuseLosses,
  withNewRules,
  withoutDoubts,
} from "./describe-losses.js";
export { describeTold } from "./describe-told.js";
export { findOrphanedForwards } from "./ended-forwards.js";
export { type FollowedConnection, followConnections } from "./follow-connections.js";
export { findGuessedNeighbours } from "./guessed-neighbours.js";
export { findInterruptions, guardPhase, listWatchedIn } from "./interruptions.js";
export { judgeBridgeSizes } from "./judge-sizes.js";
export { describeHarmedUses } from "./judge-uses.js";
export { findMovedPorts } from "./moved-ports.js";
export { PART_OF_INTERNET } from "./negligible.js";
export { findOrphanedRoutes } from "./orphaned-routes.js";
export { isAllOwn } from "./own-chains.js";
export { listMutualLosses, type RuledLosses, refuseMutual } from "./refuse-mutual.js";
export { readRules } from "./rule-terms.js";
export { refuseTakenAddresses } from "./taken-addresses.js";
export { findLostTunnelPeer } from "./tunnel-peers.js";
export { explainHarm, nameOfLoss, storeEvidence } from "./word-harms.js";
