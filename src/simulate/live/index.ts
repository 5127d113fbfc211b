/**
 * Combines a fleet's live state with its files.
 *
 * For: commands that start from the hosts' current state.
 * Not for: querying hosts (`hosts/collect`), or reading snapshots and configuration (`formats`).
 * Law: hosts keep state that is not in their files; an unread host is unknown, never omitted.
 */

export { fillIpv6 } from "./carry-ipv6.js";
export { fillAttributes } from "./carry-links.js";
export { type CarriedChange, type Conflict, carryOut, carryOver, type FileChange } from "./carry-over.js";
export { carrySysctls } from "./carry-sysctls.js";
export { type ClaimedState, claimStated } from "./claim-stated.js";
export { fillMissingParts } from "./fill-missing-parts.js";
export { fillUnread } from "./fill-unread.js";
export { type BootedFiles, findUnloaded } from "./find-unloaded.js";
export { findUnstated, type UnstatedSetting } from "./find-unstated.js";
export { type JoinedState, joinState } from "./join-state.js";
export { isSet } from "./lacking.js";
export { listMismatches, matchesFiles } from "./matches-files.js";
export { hasLeaseSteps, seedConfigurations, withLeaseSteps } from "./seed-configuration.js";
export { seedFleet } from "./seed-fleet.js";
export { adviseOnUnloaded, nameOfUnloaded, type UnloadedSetting } from "./unloaded-setting.js";
export { useLiveMacs } from "./use-live-macs.js";
export { notePodMtus, withoutPods } from "./without-pods.js";
