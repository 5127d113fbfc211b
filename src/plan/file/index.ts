/**
 * A plan as a file: written, read, and replayed from its text.
 *
 * For: the format, its digest and its older versions.
 * Not for: finding or proving plans (`plan/safety`), or opening files.
 * Law: a plan file stands alone, and nothing that it claims is trusted.
 */

export { caveatSchema } from "./caveat-schema.js";
export {
  findChangedFiles,
  listHostFiles,
  listLoadingHosts,
  type PlannedText,
} from "./changed-files.js";
export { checkGuarded } from "./check-guarded.js";
export { type ClientInUse, clientInUseSchema } from "./clients-in-use.js";
export { comparePlanParts, type PartDifference, type PlanPart } from "./compare-ends.js";
export { buildCompareExpected } from "./compare-expected.js";
export type { DownHost } from "./down-hosts.js";
export { isFixedBy, type PlanFix } from "./fix-schema.js";
export { type FoundGap, type Gap, type GapCause, listGivenUp, NO_HOLDER } from "./gaps.js";
export type { ClusterObject, GuardedGap, GuardedStep } from "./guarded-schema.js";
export {
  allGuardedStepsOf,
  batchesBetween,
  guardedStepsAt,
  guardedStepsOf,
  isOfNames,
  isOpening,
  lastingStepsOf,
  listRenames,
  openingStepsOf,
  provedFilesOf,
  restartsDnsmasq,
  switchesSystem,
} from "./guarded-steps.js";
export { changesIpv6, listIpv6Hosts } from "./ipv6-hosts.js";
export {
  describePlace,
  type LostUse,
  listLostUses,
  listUnreachable,
  nameLostUse,
  namesLoss,
} from "./lost-uses.js";
export { newFileMode } from "./new-file-mode.js";
export { listNotCovered } from "./not-covered.js";
export { batchEarlySteps } from "./opening-batches.js";
export { MAX_PEERS_IN_USE, type PeerInUse } from "./peers-in-use.js";
export { describePin, PIN_TIMES, type Pin, type PinGroup } from "./pins.js";
export {
  clustersOf,
  intentOf,
  invariantsOf,
  inWrittenOrder,
  measuredOf,
  operatorOf,
  parsePlanFile,
  type ReadPlan,
  wholeClustersOf,
} from "./read.js";
export { withReleasedIpv6 } from "./released-ipv6.js";
export { renderPlanFile, streamPlanFile } from "./render.js";
export { type Replay, replayPlan, simulatedIn, type Ways } from "./replay.js";
export {
  buildRunStep,
  listRunSteps,
  type MarkedAction,
  orderSteps,
  placeOf,
  type RunStep,
  stopsFor,
} from "./run-steps.js";
export {
  type Caveat,
  type ChangedFile,
  type PlanFile,
  type PlanFilePhase,
  planFileSchema,
} from "./schema.js";
export { digestOf, withCaveats, withFix, withWaivers } from "./seal.js";
export { storeCluster } from "./stored-clusters.js";
export { flowsOfPhase, provesIpv6 } from "./stored-matrices.js";
export { findUntrueSwitchStep } from "./switch-steps.js";
export { findUntrueMark } from "./temporary-setting-marks.js";
export type { Told } from "./told.js";
export { describeOlder, requireCurrent } from "./upgrade.js";
export { listAccepted, type Waiver } from "./waivers.js";
export { buildPlanFile, type PlanContext } from "./write.js";
export { listWritten } from "./written-files.js";
