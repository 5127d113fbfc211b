/**
 * One directory per command, with its function and its `command.ts`. This file is the public API of the package.
 *
 * For: the top-level logic of each command, from its input files to its result.
 * Not for: the building blocks of commands, such as deciding what a packet does.
 * Law: a command's function prints nothing; an expected failure is a value with one clear message; an exception is a bug.
 */

export type {
  Clock,
  HostNow,
  JournalEntry,
  LikelyCause,
  PreflightCheck,
  RunControl,
  RunEvent,
  RunListing,
  RunOutcome,
  RunPolicy,
  RunProgram,
  RunReport,
  RunStatus,
} from "#apply/engine/index.js";
export {
  type ApplyRequest,
  type ClusterHealth,
  type ContinueRequest,
  DEFAULT_POLICY,
  type HealthBaseline,
  type HealthRequest,
  type HookCommand,
  type HookWords,
  type LeftWish,
  type NamedReach,
  type OpenedHosts,
  type OpenJournal,
  openFileJournals,
  PREFLIGHT_CHECKS,
  type PreflightContext,
  parseCommandWords,
  preflight,
  type RunReach,
  type RunSelection,
  type RunSurroundings,
  readHostProgram,
  requestAbort,
  requestConfirm,
  type StatusRequest,
  watchHealth,
} from "#apply/prepare/index.js";
export type { EditResult, FileEdit } from "#edit/change-file/index.js";
export { renderMeasurement } from "#formats/measured/index.js";
export {
  type CollectedHost,
  type CollectedSnapshot,
  type CollectReach,
  type CollectSnapshotRequest,
  collectSnapshot,
  readCollected,
} from "#hosts/collect/index.js";
export type { Lab, LabSummary } from "#hosts/lab/index.js";
export { sudoersFor } from "#hosts/transport/index.js";
export { type Failure, type FailureKind, InputError } from "#model/index.js";
export type { Cause, Diagnosis, Symptom, WayOut } from "#monitor/diagnose/index.js";
export type { Alarm, AlarmKind, Shard, Silence, WatchEvent } from "#monitor/watch/index.js";
export { renderWitnessScript } from "#output/results/index.js";
export { type GuardedStep, type PlanFile, type PlanFilePhase, renderPlanFile } from "#plan/file/index.js";
export {
  type BadState,
  type BrokenFlow,
  type ExpectedFlow,
  findBadState,
  findPlan as planSnapshots,
  type PlanOutcome,
  type TriedStrategy,
} from "#plan/planner/index.js";
export type { CheckedChange } from "#plan/review/index.js";
export type { Reproof } from "#plan/safety/index.js";
export type {
  ChangeEnds,
  DerivedNetwork,
  LibraryNetwork as Network,
  LoadedFleet,
  PlaceSource,
} from "#simulate/boot/index.js";
export type { Objection, PlanResult } from "#verdict/index.js";
export {
  type EditRequest,
  FLEET_FILE,
  type FleetSource,
  type FolderTreeOptions,
  type FoundSource,
  findSource,
  type LiveSource,
  loadFleet,
  loadSnapshot,
  MEASURED_FILE,
  type NetworkSource,
  type NixUse,
  newSnapshotFolder,
  openFolderTree,
  openGitTree,
  readConfigurations,
  readPackageVersion,
  type SourceSearch,
} from "#workspace/index.js";
export { apply } from "./apply/apply.js";
export { findFleetOfPlan } from "./apply/fleet-of-plan.js";
export { type Check, checkNetwork } from "./check/check.js";
export type { CollectRequest, CollectResult } from "./collect/collect.js";
export { type DiagnoseRequest, diagnoseSnapshot, type StateSource } from "./diagnose/diagnose.js";
export { type ExamineRequest, examine } from "./diagnose/examine.js";
export { type InitRequest, type InitResult, initFleet } from "./init/init.js";
export { execInLab } from "./lab/exec.js";
export { doToHost, type HostDeed, type LabPlace, loseFrames, slowHost } from "./lab/faults.js";
export { type InstalledSystem, type InstallRequest, installSystems } from "./lab/install-systems.js";
export {
  buildLab,
  cutCable,
  healCable,
  type LabRequest,
  listLabs,
  removeLab,
  specifyLab,
} from "./lab/lab.js";
export { changeLive } from "./library/change-live.js";
export {
  check,
  collect,
  diagnose,
  edit,
  matrix,
  plan,
  planChange,
  prove,
  trace,
  verify,
} from "./library/guarded-commands.js";
export type { Matrix, MatrixRequest } from "./matrix/matrix.js";
export { buildRunbook } from "./plan/build-runbook.js";
export type { PlanChangeRequest, PlannedChange } from "./plan/plan-change.js";
export type { PlanChoices, PlanRequest } from "./plan/plan-request.js";
export type { ProveResult } from "./prove/prove.js";
export { describeFault } from "./rehearse/fault.js";
export { type FlowWatch, type WatchedFlow, type WatchedGaps, watchFlows } from "./rehearse/flow-watch.js";
export type { Rehearsal, RehearsedRun } from "./rehearse/rehearsal.js";
export { type RehearseRequest, rehearse } from "./rehearse/rehearse.js";
export { type Report, type ReportRequest, report } from "./report/report.js";
export { resume } from "./resume/resume.js";
export { rollback } from "./rollback/rollback.js";
export { show } from "./show/show.js";
export { listRunsOfFleet } from "./status/list-runs.js";
export { runStatus } from "./status/status.js";
export type { Trace, TraceRequest } from "./trace/trace.js";
export { type UninstalledHost, type UninstallRequest, uninstall } from "./uninstall/uninstall.js";
export { type UnlockedHost, type UnlockRequest, unlock } from "./unlock/unlock.js";
export { type VerifyRequest, type VerifyResult, verifyNetwork } from "./verify/verify.js";
export { type Accepted, type AcceptRequest, acceptState } from "./watch/accept.js";
export {
  type SilenceRequest,
  silenceWatch,
  unsilenceWatch,
  type WatchStatus,
  watchStatus,
} from "./watch/silence.js";
export { type WatchPlace, type WatchRequest, watch, watchFleet } from "./watch/watch.js";
export { deriveSnapshot, openNetwork, openWholeNetwork } from "./written-out.js";
