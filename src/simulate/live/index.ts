/**
 * How the live state of a fleet goes together with what its files say.
 *
 * For: verbs that start from what hosts hold now.
 * Not for: asking hosts (`hosts/collect`), or reading snapshots and configuration (`formats`).
 * Law: what hosts hold beside their files is theirs; a host of which nothing was read is unknown, never left out.
 */

export { fillAttributes } from "./carry-links.js";
export { type CarriedChange, type Conflict, carryOver, type FileChange } from "./carry-over.js";
export { type ClaimedState, claimStated } from "./claim-stated.js";
export { isSet } from "./drift.js";
export { fillUnread } from "./fill-unread.js";
export { findEndedLeases } from "./find-ended-leases.js";
export { findUnheld } from "./find-unheld.js";
export { type JoinedState, joinState } from "./join-state.js";
export { findLinkStages } from "./link-stages.js";
export { hasLeaseSteps, seedConfigurations, withLeaseSteps } from "./seed-configuration.js";
export { seedFleet } from "./seed-fleet.js";
export { useLiveMacs } from "./use-live-macs.js";
export { notePodMtus, withoutPods } from "./without-pods.js";
