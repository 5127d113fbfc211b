import type { JournalEntry } from "./journal/entry.js";
import { whereItStood } from "./journal/where-it-stood.js";
import { isLeft } from "./resume.js";
import type { RunOutcome } from "./terms/outcome.js";

/** A summary of a run, from its journal alone. */
export interface RunSummary {
  /** The last phase that was begun; 0 before the first. */
  readonly phase: number;
  /** How it ended; null: it has not. */
  readonly ended: RunOutcome | null;
  /** Whether `resume` has something to do. */
  readonly canResume: boolean;
}

/** Whether the run has ended with phases in effect, and no rollback of it has begun. */
export function isFinished(entries: readonly JournalEntry[]): boolean {
  return whereItStood(entries)?.isFinished === true;
}

/** Summarises a verified journal; null if it has no beginning. Asks no host, so their current state may differ. */
export function statusOf(entries: readonly JournalEntry[]): RunSummary | null {
  const standing = whereItStood(entries);
  if (standing === null) return null;
  const { phases, ended } = standing;
  return { phase: Math.max(0, ...phases.keys()), ended, canResume: isLeft(standing) };
}
