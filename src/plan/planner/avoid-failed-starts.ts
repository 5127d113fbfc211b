import type { Strategy } from "#plan/search/index.js";
import { findFailedStart } from "./find-failed-start.js";
import { named, type PlanOutcome, refused } from "./plan-outcome.js";

/**
 * Plans with the least disruptive strategy under which every k3s restart succeeds. If there is none, the first strategy's obstacle is
 * the one to fix, regardless of the others.
 *
 * @objection `failed-start`: k3s would not start at one of its restarts.
 */
export function avoidFailedStarts(
  planBy: (strategies: readonly Strategy[]) => PlanOutcome,
  strategies: readonly Strategy[],
  files: Parameters<typeof findFailedStart>[1],
): PlanOutcome {
  const outcome = planBy(strategies);
  const why = outcome.kind === "proved" ? findFailedStart(outcome, files) : null;
  if (outcome.kind !== "proved" || why === null) return outcome;
  const left = strategies.slice(strategies.indexOf(outcome.strategy) + 1);
  const other = left.length === 0 ? null : avoidFailedStarts(planBy, left, files);
  return other?.kind === "proved" ? other : named("failed-start", refused(why));
}
