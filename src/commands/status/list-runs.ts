import { controllersIn, type RunListing } from "#apply/engine/index.js";
import {
  attemptRun,
  controllerOf,
  listChangedHosts,
  type RecordedRun,
  type RunBrief,
  type RunFolder,
  type RunSelection,
  readPlanOfRun,
  readRun,
  readStartNote,
  selectRuns,
} from "#apply/prepare/index.js";
import { type Failure, ok, type Result } from "#model/index.js";
import { summarizePlan, viewPlan } from "#output/results/index.js";
import { replayPlan } from "#plan/file/index.js";

/** The runs of the fleet at hand, or of all fleets if there is none, newest first. Asks no host. */
export function listRunsOfFleet(selection: RunSelection): Promise<Result<readonly RunListing[], Failure>> {
  return listRunsWith(selection, []);
}

/** The same, joined with the runs that the hosts have listed. */
export function listRunsWith(
  selection: RunSelection,
  history: readonly RunBrief[],
): Promise<Result<readonly RunListing[], Failure>> {
  return attemptRun(async () => {
    const folders = selectRuns(selection);
    if (!folders.ok) return folders;
    const briefs = new Map(history.map((brief) => [brief.runId, brief]));
    const here = folders.value.map((folder) =>
      describeRun(folder, selection.stateFolder, briefs.get(folder.runId)),
    );
    const elsewhere = history.filter(({ runId }) => !here.some((run) => run.runId === runId));
    const all = [...here, ...elsewhere.map((brief) => describeBrief(brief, ""))];
    return ok(all.sort((a, b) => (a.runId < b.runId ? 1 : -1)));
  });
}

function describeRun(folder: RunFolder, stateFolder: string, brief: RunBrief | undefined): RunListing {
  const { runId, fleet, path } = folder;
  const run = readRun(folder);
  const isRunning = controllerOf(stateFolder, folder) !== null;
  if (brief !== undefined && !isRunning && (!run.ok || isBehind(run.value, brief)))
    return describeBrief(brief, path);
  const unknown = { started: null, by: null, hosts: [], change: null, summary: null, commit: null };
  if (!run.ok) return { runId, fleet, folder: path, state: "unreadable", ...unknown };
  const { entries, program, summary } = run.value;
  const [begin] = entries;
  return {
    runId,
    fleet,
    folder: path,
    state: isRunning ? "running" : (summary.ended?.kind ?? "not-finished"),
    started: begin?.time ?? null,
    by: begin?.kind === "begin" ? begin.by : null,
    hosts: listChangedHosts(program),
    ...(readStartNote(folder)?.about ?? describePlan(folder)),
  };
}

function isBehind({ entries }: RecordedRun, { controller, seq }: RunBrief): boolean {
  return seq > entries.length || !controllersIn(entries).includes(controller);
}

function describeBrief(brief: RunBrief, folder: string): RunListing {
  const { runId, fleet, state, started, by, hosts, change, summary, commit } = brief;
  return { runId, fleet, folder, state, started, by, hosts, change, summary, commit };
}

/** Earlier releases noted none of this when a run began. */
function describePlan(folder: RunFolder): Pick<RunListing, "change" | "summary" | "commit"> {
  const read = readPlanOfRun(folder);
  return {
    change: read?.plan.to ?? null,
    summary: read && summarizePlan(viewPlan(read.plan, replayPlan(read))),
    commit: null,
  };
}
