/**
 * The rollout: takes a prepared plan and leaves the hosts either in the desired state or as they were.
 *
 * For: the state machine, the journal's entries and their chain, host requests and replies, the ports that a run needs.
 * Not for: opening connections, files or terminals (`hosts/transport`, `commands`), measuring (`hosts/probe`), deciding whether a
 * change is safe (`plan/proof`).
 * Law: intent before each action and result after it; no action unless its intent is on disk; a resuming controller observes and never
 * assumes; an unconfirmed host rolls back by itself.
 *
 * Folders:
 * - `forward`: arms, applies and confirms a phase.
 * - `gates`: measures and decides after a phase.
 * - `audit`: reads each changed host around its steps, and at the end.
 * - `cluster`: what a phase waits for if members stop or restart, and what its gate requires of etcd.
 * - `rollback`: rolls back phases while the controller is alive.
 * - `reboot`: boots hosts from their new files after the last phase, under a timer.
 * - `kubernetes`: checks nodes that have restarted, recreates their pods, and drains them.
 * - `rounds`: code shared by both directions, such as claims and waiting for rollback timers.
 * - `host-client`: calls the host program.
 * - `protocol`: writes the host program's input and parses its answers.
 * - `journal`: the entries of a journal, and what they mean after a crash.
 * - `ports`: the interfaces to hosts, clock and disk.
 * - `terms`: the types that these parts share.
 * - `wording`: their messages.
 */

export { batchesAfterRollback } from "./cluster/restart-again.js";
export { contradictions } from "./compare-with-hosts.js";
export { LONGEST_WATCH_SECONDS } from "./gates/heartbeats.js";
export { HostClient, type HostClientOptions } from "./host-client/host-client.js";
export { withScriptsOfRun } from "./host-client/run-scripts.js";
export { tryArming } from "./host-client/subcommands.js";
export { hashOf, renderEntry, sealEntry } from "./journal/chain.js";
export type { HostSubcommand, JournalEntry, JournalNote, NewJournalEntry } from "./journal/entry.js";
export {
  asksIfReady,
  type ManualStepsQuestion,
  readAnswer,
  readCue,
  readQuestion,
} from "./journal/manual-steps.js";
export type { NoteKind, NoteName } from "./journal/note-fields.js";
export { openPause, openQuestion } from "./journal/open-question.js";
export { withoutReleasedEnding } from "./journal/released-notes.js";
export type {
  HostNow,
  LikelyCause,
  PreflightCheck,
  RollbackFindings,
  RunListing,
  RunReport,
  RunStatus,
  WorkLeft,
} from "./journal/run-report.js";
export { entrySchema, parseEntry } from "./journal/schema.js";
export { type JournalProblem, verifyJournal } from "./journal/verify.js";
export { controllersIn, isGivenUp, isRollbackAsked } from "./journal/where-it-stood.js";
export { findLosingPods } from "./kubernetes/stale-pods.js";
export type { Actor, AuditGoal, HostAudit, HostFindings } from "./ports/host-audit.js";
export type {
  Clock,
  Courier,
  HealthReading,
  Heartbeats,
  HostProgram,
  Journal,
  Learnt,
  MeasureCells,
  MeasureHealth,
  PodBeat,
  ProgramFile,
  RenewalWatch,
  RunControl,
  RunHooks,
  RunPorts,
} from "./ports/ports.js";
export type { RunEvent } from "./ports/run-event.js";
export { type Armed, parseArmed, parseStatus, whyOf } from "./protocol/parse-answers.js";
export {
  listStagedRows,
  renderCommands,
  renderUpload,
  type StagedPersist,
  type StagedRow,
  stagePersist,
} from "./protocol/stage-text.js";
export { resumeRun } from "./resume.js";
export type { KeptStep, ReviewRollback, RollbackReview } from "./rollback/late-rollback.js";
export { rollbackRun } from "./rollback.js";
export { servicesSeconds } from "./rounds/services.js";
export { runProgram } from "./run.js";
export { isFinished, type RunSummary, statusOf } from "./status-of.js";
export { AWAITED_KINDS, type Awaited } from "./terms/awaited.js";
export type {
  BatchSide,
  ClusterBatch,
  ClusterUnit,
  Following,
  NodeAddresses,
  NodeRestart,
} from "./terms/cluster-batch.js";
export { internalIps, isMove, listAdmitting, onlyAt } from "./terms/cluster-batch.js";
export type { HostRecord, HostStatus, RecordState } from "./terms/host-record.js";
export type { HostReply } from "./terms/host-reply.js";
export { describeLostLogins, type LoginErrors } from "./terms/lost-logins.js";
export type { RunOutcome } from "./terms/outcome.js";
export { phaseRecord } from "./terms/record-id.js";
export {
  limitAfter,
  REQUEST_MS_PER_HOST,
  restartSeconds,
  START_SECONDS,
  waitSecondsOf,
} from "./terms/restart-time.js";
export type {
  GuardedFile,
  HostServices,
  HostStep,
  ManualSteps,
  PersistItem,
  RunPhase,
  RunPolicy,
  RunProgram,
  SwitchTest,
} from "./terms/run-program.js";
export { hasGuardedSteps, listElectedOn, rulesOfRun } from "./terms/run-rules.js";
export {
  type CommandsByHand,
  type ManualTurn,
  NEW_SYSTEM,
  type RunbookPhase,
  type RunbookProgram,
  type RunbookRecord,
  type RunbookTask,
} from "./terms/runbook-program.js";
export { stateFolderOf } from "./terms/state-folder.js";
export { type FilePatch, filesOf, patchFiles, patchStep, type StepFile, textOf } from "./terms/step-files.js";
export { rebootSecondsOf, type TrialBoot } from "./terms/trial-boot.js";
export type { QuorumWatch, WatchedQuorum } from "./terms/watched-quorum.js";
export { describeReadings } from "./wording/describe-readings.js";
export { OUTCOME_WORDS, RECORD_STATES } from "./wording/states.js";
