import type { ContinueRequest } from "#apply/prepare/index.js";
import { describeChecks, type PlanView, renderRollback, type TextStyle } from "#output/results/index.js";
import { type RunWatch, sayOfRun } from "#output/terminal/index.js";
import { askYesOrNo, promptOf } from "../apply/ask.js";

/** Where the operator is asked. */
export interface RollbackConsent {
  /** The run's own copy; null if it cannot be read. */
  readonly plan: PlanView | null;
  /** Whether consent was given in advance with `--yes`. */
  readonly isGiven: boolean;
  readonly watch: Pick<RunWatch, "ask" | "isInterrupted" | "progress">;
  readonly style: TextStyle;
}

/** Shows what a rollback changes and what its checks have found, then asks. An interrupt means no. */
export function consentToRollback({
  plan,
  isGiven,
  watch,
  style,
}: RollbackConsent): NonNullable<ContinueRequest["mayRollBack"]> {
  return async ({ program, phase, found }) => {
    const { progress } = watch;
    if (phase > 0) progress.print(`${renderRollback({ program, phase, plan }, style)}\n`);
    if (isGiven) return true;
    if (watch.isInterrupted()) return false;
    const lines =
      found === null
        ? [sayOfRun.rollbackUnchecked()]
        : [...describeChecks(found.warnings, style), ...found.forced.map(sayOfRun.rollbackForced)];
    for (const line of lines) progress.say(line);
    return askYesOrNo(sayOfRun.rollbackQuestion(program.runId), promptOf(watch));
  };
}
