import { type PlanProblem, TEMPORARY_KINDS } from "#plan/search/index.js";
import { askFlow } from "./ask-flow.js";
import type { PlanTask } from "./plan-task.js";
import {
  buildForesee,
  buildProve,
  newWorkBudget,
  type PlanCounterexample,
  type ProvedPhaseProof,
  withGuard,
} from "./proof.js";
import type { RatedChange } from "./rate-flows.js";
import { type MeasuredChange, rateMeasured } from "./rate-measured.js";

/** Gives the search a change together with its proof. */
export function buildPlanProblem(
  asked: PlanTask & MeasuredChange,
  rated: RatedChange,
): PlanProblem<ProvedPhaseProof, PlanCounterexample> {
  const { budget = newWorkBudget() } = asked;
  let proofs = 0;
  const observed =
    (prove: ReturnType<typeof buildProve>): ReturnType<typeof buildProve> =>
    (question) => {
      asked.observe?.(proofs++, budget.walks);
      return withGuard(prove, asked.guard)(question);
    };
  return {
    ...asked,
    rate: rated.rate,
    prove: observed(buildProve(rated, budget)),
    foresee: buildForesee(rated, budget),
    helpers: {
      after: asked.after,
      kinds: asked.helpers ?? TEMPORARY_KINDS,
      judge: (changes) => {
        const again = rateMeasured({ ...asked, changes });
        return { rate: again.rate, prove: observed(buildProve(again, budget)) };
      },
      askFlow,
      classOf: (host) => `${rated.labels.get(host) ?? host} ${rated.ipv6?.labels.get(host)}`,
    },
  };
}
