import { join } from "node:path";
import {
  isFinished,
  isGivenUp,
  type ReviewRollback,
  type RollbackFindings,
  type RunReport,
  resumeRun,
  type rollbackRun,
  statusOf,
} from "#apply/engine/index.js";
import {
  attemptRun,
  type ContinueRequest,
  carryOut,
  chainRuns,
  changeTimeLimits,
  clearRequests,
  continueWithout,
  cutTornTail,
  fetchRun,
  findRecentTraces,
  findRemainingFaults,
  hostsOfRun,
  JOURNAL,
  listChangedHosts,
  listLaterRuns,
  listRuns,
  openFileJournals,
  openHosts,
  type ReadyRun,
  type RecordedRun,
  type RunFolder,
  type RunHosts,
  readFetchNote,
  readHealthNote,
  readPlanOfRun,
  readRollbackBaseline,
  readRun,
  readStartNote,
  reviewHa,
  reviewRollback,
  say,
  sayOfCopies,
  selectRun,
  takeRollbackBaseline,
  withFleetLock,
  withRollbackBaseline,
  withSharedLogins,
} from "#apply/prepare/index.js";
import { closeAfter } from "#hosts/collect/index.js";
import { err, type Failure, ok, type Result } from "#model/index.js";

/**
 * Brings an interrupted run to a consistent end, based on its journal and the hosts' current state. Continues if it can and rolls back
 * if it must.
 */
export function resume(request: ContinueRequest): Promise<Result<RunReport, Failure>> {
  return fetchAndContinue(request, RESUMING);
}

/** The direction in which a run is continued. */
export interface RunDirection {
  readonly work: typeof rollbackRun;
  readonly mayHaveEnded: boolean;
}

/** Towards the end that the journal has set. */
export const RESUMING: RunDirection = { work: resumeRun, mayHaveEnded: false };

/** Gets the run from the hosts first, where another machine may have begun or continued it. */
export function fetchAndContinue(
  request: ContinueRequest,
  direction: RunDirection,
): Promise<Result<RunReport, Failure>> {
  return withSharedLogins(request, async (shared) => {
    const folder = await attemptRun(() => fetchRun(shared, !direction.mayHaveEnded));
    return folder.ok ? continueRun({ ...shared, run: folder.value.runId }, direction) : folder;
  });
}

/** Opens a run under its lock and hands it to the rollout. */
export function continueRun(
  request: ContinueRequest,
  direction: RunDirection,
): Promise<Result<RunReport, Failure>> {
  return attemptRun(async () => {
    const folder = selectRun(request);
    if (!folder.ok) return folder;
    return withFleetLock(request.stateFolder, folder.value, () =>
      continueLocked(request, folder.value, direction),
    );
  });
}

async function continueLocked(
  request: ContinueRequest,
  folder: RunFolder,
  direction: RunDirection,
): Promise<Result<RunReport, Failure>> {
  if (request.repairsJournal) cutTornTail(join(folder.path, JOURNAL));
  const run = readRun(folder);
  if (!run.ok) return run;
  const { summary, entries } = run.value;
  if (isGivenUp(entries)) return err(say.givenUp(folder.runId));
  if (!direction.mayHaveEnded && !summary.canResume)
    return err(say.ended(folder.runId, summary.ended?.kind ?? "done"));
  const differing = direction.mayHaveEnded ? [] : listDiffering(run.value);
  if (differing.length > 0) return err(sayOfCopies.notResumed(folder.runId, differing));
  const limited = changeTimeLimits(run.value.program, request.limits ?? {});
  if (!limited.ok) return limited;
  const reached = hostsOfRun(run.value, request);
  if (!reached.ok) return reached;
  if (direction.mayHaveEnded && !(await mayRollBackAtOnce(request, run.value)))
    return err(say.notRolledBack(folder.runId));
  return closeAfter(openHosts(reached.value.request), async (opened) => {
    const hasWork = isOpen(summary);
    const { clusters, fleet } = reached.value;
    const begun = { program: limited.value, read: hasWork ? readPlanOfRun(folder) : null, clusters };
    const { hosts, down, notes, program: running } = await continueWithout(begun, opened);
    const reviewed = hasWork ? await reviewHa(running, hosts.sessionOf) : ok(running);
    if (!reviewed.ok) return reviewed;
    const program = reviewed.value;
    clearRequests(folder);
    const journal = await (request.openJournal ?? openFileJournals(request.clock))(folder.path, "continue");
    const ready = {
      folder,
      program,
      hosts,
      clusters,
      down,
      baseline: readHealthNote(folder),
      journal,
      checks: [],
    };
    const worked = hasWork
      ? await workOn({ ...ready, fleet }, request, direction)
      : await carryOut(ready, request, (ports) => direction.work(entries, ports, program));
    const report = { ...worked, notes: [...notes, ...worked.notes] };
    // A refused attempt also leaves the journal unchanged.
    const isIdle = report.entries.length === entries.length && report.outcome.kind === summary.ended?.kind;
    return ok(isIdle ? { ...report, notes: [...report.notes, say.nothingLeft()] } : report);
  });
}

/**
 * The hosts that a run from elsewhere changes and may not command. Resuming without them would roll back the others. Before the first
 * phase, it only unlocks those.
 */
function listDiffering({ folder, program, summary }: RecordedRun): readonly string[] {
  const note = readFetchNote(folder);
  if (note === null || note.isOwn || summary.phase === 0) return [];
  return listChangedHosts(program).filter((host) => note.differing.includes(host));
}

/** Whether the run is unfinished, or has its changes in effect. */
function isOpen({ canResume, ended }: RecordedRun["summary"]): boolean {
  return canResume || ended?.kind === "done" || ended?.kind === "kept";
}

/** For an unfinished run, the question comes before any login: the first request to a host locks out a controller that may still work. */
async function mayRollBackAtOnce(
  { mayRollBack }: ContinueRequest,
  { program, summary, entries }: RecordedRun,
): Promise<boolean> {
  const isIdle = summary.ended?.kind === "rolled-back" || (summary.phase === 0 && !summary.canResume);
  if (mayRollBack === undefined || isIdle || (isFinished(entries) && isOpen(summary))) return true;
  return mayRollBack({ program, phase: summary.phase, found: null });
}

/** The rollback of a finished run is compared with the day on which it began, also if a later attempt finishes it. */
async function workOn(
  run: ReadyRun & Pick<RunHosts, "fleet">,
  request: ContinueRequest,
  { work, mayHaveEnded }: RunDirection,
): Promise<RunReport> {
  const entries = [...run.journal.entries()];
  const begins = mayHaveEnded && isFinished(entries);
  const today = begins ? await takeRollbackBaseline(run) : readRollbackBaseline(run.folder);
  if (today === null) return carryOut(run, request, (ports) => work(entries, ports, run.program));
  const ready = withRollbackBaseline(run, today);
  const { isForced = false, accepted = [], stateFolder, mayRollBack } = request;
  const { skippedChecks: skipped = [], accepted: acceptedByRun = [] } = readStartNote(run.folder) ?? {};
  const review: ReviewRollback = (steps) => {
    const recentRuns = findRecentTraces(listRuns(stateFolder, run.program.fleet));
    return reviewRollback({ ...ready, skipped, accepted, acceptedByRun, recentRuns }, steps, today, isForced);
  };
  const chain = (named: readonly string[]): readonly string[] =>
    chainRuns(run.program, named, listLaterRuns(listRuns(stateFolder, run.program.fleet), run.program.runId));
  const phase = statusOf(entries)?.phase ?? 0;
  const ask =
    mayRollBack && ((found: RollbackFindings) => mayRollBack({ program: run.program, phase, found }));
  const report = await carryOut(ready, request, (ports) =>
    work(
      entries,
      { ...ports, keepsLogins: !isForced, chainRuns: chain, mayRollBack: ask },
      ready.program,
      review,
    ),
  );
  const faults = report.outcome.kind === "rolled-back" ? await findRemainingFaults(run, today) : [];
  return faults.length === 0 ? report : { ...report, notes: [...report.notes, say.remainingFaults(faults)] };
}
