import { isFinished, openQuestion } from "#apply/engine/index.js";
import { err, type Failure, ok, type Result } from "#model/index.js";
import { attemptRun } from "./attempt-run.js";
import { isElsewhere } from "./copies/fetch-note.js";
import { say } from "./messages.js";
import type { LeftWish, RunSelection } from "./request.js";
import { controllerOf } from "./run-locks.js";
import { type RecordedRun, readRun, selectRun } from "./select-run.js";
import { type LeftRequest, leaveRequest } from "./store/requests.js";
import type { RunFolder } from "./store/run-folder.js";
import { whoRunsThis } from "./who.js";

/** Returns a request, or why it cannot be made. */
type RequestFor = (run: RecordedRun) => Result<LeftRequest, Failure>;

/** Asks the controller of a run to roll everything back. */
export function requestAbort(selection: RunSelection): Promise<Result<LeftWish, Failure>> {
  return sendRequest(selection, () => ok({ kind: "abort" }));
}

/**
 * Gives the current phase the confirmation that the policy requires, but only once the run asks for it: a phase not yet measured cannot
 * be kept.
 */
export function requestConfirm(selection: RunSelection): Promise<Result<LeftWish, Failure>> {
  return sendRequest(selection, ({ folder, program, entries }) => {
    const question = openQuestion(entries);
    if (question !== null) return ok({ kind: "confirm", question });
    const { awaitsConfirmation } = program.policy;
    return err(awaitsConfirmation ? say.nothingWaits(folder.runId) : say.neverAsks(folder.runId));
  });
}

/** Whether a run is unfinished, and another machine has worked on it last. */
export function isLeftElsewhere(folder: RunFolder): boolean {
  const run = readRun(folder);
  if (!run.ok) return false;
  const { entries, summary } = run.value;
  return summary.canResume && !isFinished(entries) && isElsewhere(folder, entries.length);
}

function sendRequest(selection: RunSelection, requestFor: RequestFor): Promise<Result<LeftWish, Failure>> {
  return attemptRun<LeftWish>(async () => {
    const folder = selectRun(selection);
    if (!folder.ok) return folder;
    const run = readRun(folder.value);
    if (!run.ok) return run;
    const { runId, path } = folder.value;
    const { ended, canResume } = run.value.summary;
    if (ended !== null && !canResume) return err(say.ended(runId, ended.kind));
    const isHeard = controllerOf(selection.stateFolder, folder.value) !== null;
    if (!isHeard) return ok({ runId, folder: path, isHeard });
    const request = requestFor(run.value);
    if (!request.ok) return request;
    leaveRequest(folder.value, request.value, whoRunsThis());
    return ok({ runId, folder: path, isHeard });
  });
}
