import { isRollbackAsked, type RunOutcome, type RunReport } from "#apply/engine/index.js";
import type { FailureKind } from "#model/index.js";

/** The exit codes, which are the same for every command. */
export const EXIT = {
  done: 0,
  internal: 1,
  hasChanges: 2,
  refused: 3,
  rolledBack: 4,
  rollbackIncomplete: 5,
  locked: 6,
  altered: 7,
  unknown: 8,
  notMeasured: 9,
  usage: 64,
  interrupted: 130,
} as const;

/** One of the numbers of `EXIT`. */
export type ExitCode = (typeof EXIT)[keyof typeof EXIT];

/** The exit code of a failure. */
export const EXIT_OF_FAILURE: Readonly<Record<FailureKind, ExitCode>> = {
  usage: EXIT.usage,
  unreadable: EXIT.notMeasured,
  refused: EXIT.refused,
  altered: EXIT.altered,
  locked: EXIT.locked,
  unknown: EXIT.unknown,
};

const EXIT_OF_OUTCOME: Readonly<Record<RunOutcome["kind"], ExitCode>> = {
  done: EXIT.done,
  "rolled-back": EXIT.rolledBack,
  kept: EXIT.rollbackIncomplete,
  "rollback-incomplete": EXIT.rollbackIncomplete,
  unknown: EXIT.unknown,
  refused: EXIT.refused,
  locked: EXIT.locked,
  "taken-over": EXIT.locked,
  left: EXIT.interrupted,
};

/**
 * The exit code of a run. Restored hosts are the success of `rollback`, also if `resume` finishes it. So 4 always means that a change
 * failed or was aborted.
 */
export function exitOfRun({ outcome, entries }: RunReport, isRollback = false): ExitCode {
  const isAsAsked = outcome.kind === "rolled-back" && (isRollback || isRollbackAsked(entries));
  return isAsAsked ? EXIT.done : EXIT_OF_OUTCOME[outcome.kind];
}
