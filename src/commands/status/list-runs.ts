import type { RunListing } from "#apply/engine/index.js";
import {
  attemptRun,
  controllerOf,
  type RunFolder,
  type RunSelection,
  readPlanOfRun,
  readRun,
  selectRuns,
} from "#apply/prepare/index.js";
import { type Failure, ok, type Result } from "#model/index.js";
import { summarizePlan, viewPlan } from "#output/results/index.js";
import { replayPlan } from "#plan/file/index.js";

/** The runs of the fleet at hand, or of all fleets if there is none, newest first. Asks no host. */
export function listRunsOfFleet(selection: RunSelection): Promise<Result<readonly RunListing[], Failure>> {
  return attemptRun(async () => {
    const folders = selectRuns(selection);
    if (!folders.ok) return folders;
    return ok(folders.value.toReversed().map((folder) => describeRun(folder, selection.stateFolder)));
  });
}

function describeRun(folder: RunFolder, stateFolder: string): RunListing {
  const { runId, fleet, path } = folder;
  const run = readRun(folder);
  if (!run.ok)
    return {
      runId,
      fleet,
      folder: path,
      state: "unreadable",
      started: null,
      by: null,
      hosts: [],
      change: null,
      summary: null,
    };
  const { entries, program, summary } = run.value;
  const [begin] = entries;
  const read = readPlanOfRun(folder);
  const isRunning = controllerOf(stateFolder, folder) !== null;
  return {
    runId,
    fleet,
    folder: path,
    state: isRunning ? "running" : (summary.ended?.kind ?? "not-finished"),
    started: begin?.time ?? null,
    by: begin?.kind === "begin" ? begin.by : null,
    hosts: [...new Set(program.phases.flatMap(({ steps }) => steps.map(({ host }) => host)))].sort(),
    change: read?.plan.to ?? null,
    summary: read && summarizePlan(viewPlan(read.plan, replayPlan(read))),
  };
}
