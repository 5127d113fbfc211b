/**
 * Everything a run needs around the rollout: its program, preflight checks, its directory on disk, health and hooks.
 *
 * For: `apply` and the commands that watch, continue or roll back a run.
 * Not for: when to arm, apply, confirm or roll back (`apply/engine`).
 * Law: anything that can refuse a run does so before the first host changes.
 *
 * Folders:
 * - `program`: turns a plan into commands, gates and the lengths of deadlines.
 * - `gate-probes`: what the gates measure besides the pings that the model predicts, for proved and guarded phases alike.
 * - `audit`: parses the readings of a host's whole network, and judges their differences.
 * - `addresses`: finds the addresses that a run takes, and asks by ARP whether another machine has them.
 * - `guarded`: the clients of guarded phases, and what a run learns from the first hosts.
 * - `renewals`: asks hosts for their leases, router advertisements and names, before a run and at its gates.
 * - `workloads`: what the gates measure of pods and Services.
 * - `late-rollback`: tests the rollback of a finished run against the live state.
 * - `ports`: the interface to the opened hosts.
 * - `preflight`: inspects the hosts before a run; `checks` has one file for each check.
 * - `uses`: compares the plan with the connections that the hosts have now.
 * - `health`: evaluates etcd, Kubernetes and services.
 * - `quorums`: asks corosync and Ceph, and decides where Proxmox HA stops.
 * - `hooks`: the operator's commands, webhooks and maintenance windows.
 * - `store`: the directory of a run: journal, locks and requests.
 * - `copies`: what hosts keep of a run, and which of their copies counts.
 * - `systems`: builds and copies NixOS systems.
 */

export { probeActivated } from "./addresses/probe-activated.js";
export { probeInRunbook } from "./addresses/probe-in-runbook.js";
export { fitToAddresses } from "./addresses/probe-in-steps.js";
export { askClaim } from "./ask-claim.js";
export { attemptRun } from "./attempt-run.js";
export { carryOut, type ReadyRun } from "./carry-out.js";
export { checkWindow } from "./check-window.js";
export {
  buildCheckoutNote,
  CHECKOUT_NOTE,
  type CheckoutNote,
  checkoutSchema,
  readCheckoutNote,
} from "./checkout-note.js";
export { withComparedIpv6 } from "./compared-ipv6.js";
export { continueWithout } from "./continue-without.js";
export { fetchSchema, isCopy, isElsewhere, readFetchNote } from "./copies/fetch-note.js";
export type { RunBrief } from "./copies/history.js";
export { lineSchemas, parseLines, renderLine } from "./copies/lines.js";
export { say as sayOfCopies } from "./copies/messages.js";
export { appendEntries, digestOfBase } from "./copies/withhold.js";
export { buildCourier } from "./courier.js";
export { fitToDownHosts, noteDownHosts } from "./down-hosts.js";
export { excuseBaseline } from "./excuse-baseline.js";
export { fetchHistory, fetchRun } from "./fetch-run.js";
export { fitFiles } from "./fit-files.js";
export { fitTimeLimits } from "./fit-time-limits.js";
export { checkStops, fitToOutage } from "./fix-run.js";
export { fitGates } from "./gate-probes/fit-gates.js";
export type { HealthBaseline } from "./health/baseline.js";
export { type ClusterHealth, type HealthRequest, watchHealth } from "./health/cluster-health.js";
export { askLogs } from "./health/logs.js";
export { askMember } from "./health/member.js";
export { addressesAt, type HeldAddress, listNodeAddresses } from "./held-addresses.js";
export type { HookWords } from "./hooks/command-hooks.js";
export { type HookCommand, parseCommandWords } from "./hooks/command-words.js";
export { Webhook } from "./hooks/webhook.js";
export { readHostProgram } from "./host-program.js";
export { checkLiveState, inspectBefore } from "./inspect-before.js";
export { chainRuns, listLaterRuns } from "./late-rollback/chain-runs.js";
export { reviewRollback } from "./late-rollback/review-rollback.js";
export {
  findRemainingFaults,
  readRollbackBaseline,
  rollbackBaselineSchema,
  takeRollbackBaseline,
  withRollbackBaseline,
} from "./late-rollback/rollback-baseline.js";
export { findMisfits, findUnplannedRouteOptions, type Misfit } from "./live-fit.js";
export { say } from "./messages.js";
export { type HostsRequest, openHosts, reachableAddresses } from "./open-hosts.js";
export { JOURNAL, openFileJournals, withNotes } from "./open-journal.js";
export type { OpenedHosts } from "./ports/opened-hosts.js";
export type { PreflightContext } from "./preflight/checks/check.js";
export { CHECKS } from "./preflight/checks.js";
export { evaluateLiveFilters } from "./preflight/live-filters.js";
export { PREFLIGHT_CHECKS, preflight } from "./preflight/preflight.js";
export { type PreparedRun, prepareRun } from "./prepare.js";
export { buildRunProgram, foreseeRefusal } from "./program/build-run-program.js";
export { touchesNodes } from "./program/cluster-batches.js";
export { deadlineBudget } from "./program/deadline.js";
export { expectCells } from "./program/expected-cells.js";
export { buildGuardedStep, GUARDED_GATE } from "./program/guarded-phases.js";
export { isOfPerson } from "./program/manual-steps.js";
export { choosePeers } from "./program/peers.js";
export { persistItems } from "./program/persist-items.js";
export { ACTIVATION_SECONDS, DEFAULT_POLICY } from "./program/policy.js";
export { type ReadyPlan, readReadyPlan, replayWhole } from "./program/ready-plan.js";
export { findRunbookOnly } from "./program/runbook-only.js";
export { buildRunbookProgram, type RunbookOptions } from "./program/runbook-program.js";
export { ETCD_SNAPSHOT } from "./program/snapshot-savers.js";
export { stateFoldersOf, withStateFolders } from "./program/state-folders.js";
export { changeTimeLimits, type TimeLimits } from "./program/time-limits.js";
export { listUntestedAtBoot } from "./program/trial-boots.js";
export { reviewHa } from "./quorums/review-ha.js";
export { surveyQuorums } from "./quorums/survey-quorums.js";
export { reachFleet } from "./reach-copy.js";
export type {
  ApplyRequest,
  ContinueRequest,
  FetchRequest,
  LeftWish,
  NamedReach,
  OpenJournal,
  RunReach,
  RunSelection,
  RunSurroundings,
  StatusRequest,
} from "./request.js";
export { isLeftElsewhere, requestAbort, requestConfirm } from "./requests.js";
export { findRunAtWork } from "./run-at-work.js";
export { hostsOfRun, type RunHosts, readPlanOfRun } from "./run-hosts.js";
export { controllerOf, withFleetLock } from "./run-locks.js";
export { findRecentTraces, listOwnRuns } from "./run-traces.js";
export { saveSnapshots } from "./save-snapshots.js";
export { listChangedHosts, type RecordedRun, readRun, selectRun, selectRuns } from "./select-run.js";
export { withSharedLogins } from "./shared-logins.js";
export {
  HEALTH_NOTE,
  healthSchema,
  readHealthNote,
  readStartNote,
  renderStartNote,
  START_NOTE,
  startSchema,
} from "./start-note.js";
export { makeFolder, replaceFile, unlessMissing } from "./store/durable-files.js";
export { cutTornTail } from "./store/file-journal.js";
export { type LockAnswer, lockHolder, takeLock } from "./store/file-lock.js";
export { clearRequests } from "./store/requests.js";
export {
  createRunFolder,
  keepText,
  listRuns,
  listRunsBeside,
  lockFolderOf,
  type RunFolder,
} from "./store/run-folder.js";
export { copySystem } from "./systems/copy-system.js";
export { fitToConnections } from "./uses/fit-to-connections.js";
export { readConnections } from "./uses/read-connections.js";
export { whoRunsThis } from "./who.js";
export { buildMeasure } from "./workloads/measure-workloads.js";
