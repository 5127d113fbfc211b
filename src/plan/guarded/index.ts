/**
 * The part of a change that cannot be proved, as steps that hosts run under the rollback timer.
 *
 * For: which hosts and files need guarding, where a file belongs, the passes over a cluster, and what cannot be guarded.
 * Not for: the commands of each tool (`plan/activation`), or the order of hosts, which `plan/file` also checks.
 * Law: each difference that the proved phases leave gets a step or an obstacle. No step holds a secret.
 */
export { findSilencedPools } from "./announcements.js";
export { buildGuardedSteps } from "./build-steps.js";
export {
  findBootEffects,
  findGuardedCaveats,
  findIgnoredDns,
  findKeptGuests,
  findRemovedSysctls,
  isSettledBySteps,
  offerCoreDnsRestart,
  withoutMovedPins,
} from "./caveats.js";
export { hasTool } from "./choose-activations.js";
export {
  findAwakenedServers,
  isResolverFile,
  listLaterDnsServers,
  onlyResolvesNames,
  readBothEnds,
} from "./dns-servers.js";
export { findDnsmasqEdits, listDnsmasqFiles } from "./dnsmasq-files.js";
export { findFirewalldChanges, isOfFirewalld } from "./firewalld-steps.js";
export { foreseeObjects } from "./foresee-objects.js";
export { buildNameSteps } from "./name-steps.js";
export { refuseRemovedTunnels } from "./nodes.js";
export { findObjectChanges, listCoveredManifests } from "./object-changes.js";
export { changesStoredData, findOtherFlags } from "./other-flags.js";
export { findStaleFiles, type GuardedChange } from "./pending-files.js";
export { placeWork } from "./place-work.js";
export {
  findLooseFiles,
  findPathInTree,
  listPlacedFiles,
  type PlacedFile,
  placeLooseFiles,
  readPlacedFiles,
} from "./places.js";
export { MAX_GUARDED_BYTES, type Obstacle, refuseFile, refuseHost } from "./refusals.js";
export { findFollowedRenames, findOtherEdit, listNameUsers } from "./renames.js";
export { findStrandedServices, listMovedServices } from "./service-moves.js";
export { findMovedVips, findRemainingVips } from "./vip-steps.js";
export type { PlannedWork } from "./work.js";
