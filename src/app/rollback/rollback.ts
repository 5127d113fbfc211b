import type { Failure, Result } from "#model/index.js";
import { type RunReport, rollbackRun } from "#rollout/index.js";
import type { ContinueRequest } from "#run/index.js";
import { continueRun } from "../resume/resume.js";

/** Takes a run back entirely, whether it ended or was left. */
export function rollback(request: ContinueRequest): Promise<Result<RunReport, Failure>> {
  return continueRun(request, { work: rollbackRun, mayHaveEnded: true });
}
