import type { Phase } from "#plan/search/index.js";
import { buildProved } from "./build-proved.js";
import { moveSwitchSteps } from "./involve-switches.js";
import type { PlanIntent } from "./plan-intent.js";
import type { PlanOutcome } from "./plan-outcome.js";
import { podLifeUnder } from "./running-pods.js";

/** Whether other work can come before the phase at this index: the cluster keeps running, and a trial of the switch stays first. */
export function canLeadIn(outcome: PlanOutcome, index = 0): boolean {
  return outcome.kind !== "proved" || (outcome.strategy === "live" && !outcome.phases[index]?.isTrial);
}

/** Puts phases without steps before the one at this index, for work that is not proved; null if that is not possible. */
export function leadIn(
  outcome: PlanOutcome,
  count: number,
  intent: PlanIntent,
  index = 0,
): PlanOutcome | null {
  if (outcome.kind !== "proved" || count === 0) return outcome;
  if (!canLeadIn(outcome, index)) return null;
  const empty = Array.from({ length: count }, () => ({ steps: [] }));
  return withPhases(
    outcome,
    [...outcome.phases.slice(0, index), ...empty, ...outcome.phases.slice(index)],
    intent,
  );
}

/** The same commands in other phases; null unless those are proved. */
export function withPhases(
  { change, strategy, attempts, tried, switchSteps = [] }: Extract<PlanOutcome, { readonly kind: "proved" }>,
  phases: readonly Phase[],
  intent: PlanIntent,
): PlanOutcome | null {
  const pods = podLifeUnder([strategy]);
  const order = moveSwitchSteps({ ...change, ...intent, strategy, pods, phases }, switchSteps);
  return order && buildProved(change, { ...order, strategy, attempts, tried });
}
