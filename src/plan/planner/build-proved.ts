import { allowedStages } from "#plan/search/index.js";
import { expectFlows } from "./expected-flows.js";
import type { SwitchedOrder } from "./involve-switches.js";
import type { NetworkChange, PlanOutcome } from "./plan-outcome.js";

type SearchRecord = Pick<Extract<PlanOutcome, { kind: "proved" }>, "strategy" | "attempts" | "tried">;

/** The outcome for phases that are proved, with what their gates expect. */
export function buildProved(
  ends: NetworkChange,
  { changes, phases, ...found }: SwitchedOrder & SearchRecord,
): PlanOutcome {
  const { hosts, segments } = ends.before;
  const problem = { hosts: [...hosts.values()], changes };
  return {
    ...found,
    kind: "proved",
    change: { ...ends, changes },
    helpers: changes.flatMap((each) => each.helpers ?? []),
    phases: phases.map((phase, index) => ({
      ...phase,
      ...expectFlows(phase.proof, allowedStages(problem, phases, index), segments, ends.measured),
      effort: phase.proof.effort,
    })),
  };
}
