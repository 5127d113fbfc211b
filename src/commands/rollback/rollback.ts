import { type RunReport, rollbackRun } from "#apply/engine/index.js";
import type { ContinueRequest } from "#apply/prepare/index.js";
import type { Failure, Result } from "#model/index.js";
import { fetchAndContinue, type RunDirection } from "../resume/resume.js";

/** Back to the state before the run. */
export const ROLLING_BACK: RunDirection = { work: rollbackRun, mayHaveEnded: true };

/** Rolls back a finished or interrupted run completely. */
export function rollback(request: ContinueRequest): Promise<Result<RunReport, Failure>> {
  return fetchAndContinue(request, ROLLING_BACK);
}
