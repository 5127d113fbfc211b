import type { JudgedStep } from "./run-sequence.js";

/** The counts of a sequence in words, and whether they meet the target: no violation, and 9 of 10 safe jobs hands-off. */
export function summarise(judged: readonly Omit<JudgedStep, "index">[]): {
  readonly text: string;
  readonly passes: boolean;
} {
  const jobs = judged.filter(({ ending }) => ending !== "skipped");
  const safe = jobs.filter(({ isSafe }) => isSafe);
  const handsOff = safe.filter(({ ending }) => ending === "hands-off").length;
  const violating = judged.filter(({ violations }) => violations.length > 0).length;
  const endings = [...new Set(jobs.map(({ ending }) => ending))].map(
    (name) => `${jobs.filter(({ ending }) => ending === name).length} ${name}`,
  );
  const seconds = Math.round(judged.reduce((sum, step) => sum + step.seconds, 0) / Math.max(1, jobs.length));
  return {
    text: `Jobs: ${jobs.length} (${endings.join(", ")}), ${seconds} s each. Safe jobs that were hands-off: ${handsOff} of ${safe.length}. Steps with a violation: ${violating}.`,
    passes: jobs.length > 0 && violating === 0 && 10 * handsOff >= 9 * safe.length,
  };
}
