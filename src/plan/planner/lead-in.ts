import type { Phase } from "#plan/search/index.js";
import { buildProved } from "./build-proved.js";
import { provePhases } from "./involve-switches.js";
import type { PlanIntent } from "./plan-intent.js";
import type { PlanOutcome } from "./plan-outcome.js";
import { podLifeUnder } from "./running-pods.js";

/** Whether other work can come before the phases of an outcome: the cluster keeps running, and no step is at a switch. */
export function canLeadIn(outcome: PlanOutcome): boolean {
  return outcome.kind !== "proved" || (outcome.strategy === "live" && !outcome.switchSteps?.length);
}

/** Puts phases without steps before the one at this index, for work that is not proved; null if that is not possible. */
export function leadIn(
  outcome: PlanOutcome,
  count: number,
  intent: PlanIntent,
  index = 0,
): PlanOutcome | null {
  if (outcome.kind !== "proved" || count === 0) return outcome;
  if (!canLeadIn(outcome)) return null;
  const empty = Array.from({ length: count }, () => ({ steps: [] }));
  return withPhases(
    outcome,
    [...outcome.phases.slice(0, index), ...empty, ...outcome.phases.slice(index)],
    intent,
  );
}

/** The same commands in other phases, without steps at a switch; null unless those phases are proved. */
export function withPhases(
  { change, strategy, attempts, tried }: Extract<PlanOutcome, { readonly kind: "proved" }>,
  wanted: readonly Phase[],
  intent: PlanIntent,
): PlanOutcome | null {
  const phases = provePhases({
    ...change,
    ...intent,
    strategy,
    pods: podLifeUnder([strategy]),
    phases: wanted,
  });
  return (
    phases &&
    buildProved(change, { changes: change.changes, phases, switchSteps: [], strategy, attempts, tried })
  );
}
