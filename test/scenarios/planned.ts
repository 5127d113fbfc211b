import { formatIp } from "#model/ip/index.js";
import { renderPlanText } from "#output/results/index.js";
import { buildPlanFile } from "#plan/file/index.js";
import { findPlan, type PlanOutcome } from "#plan/planner/index.js";
import { TEMPORARY_KINDS, type TemporaryKind } from "#plan/search/index.js";
import { viewOf } from "../builders/plan-view.js";
import { newErrors } from "./findings.js";
import type { Scenario } from "./scenario.js";

/** Plans a scenario as the command line would, treating both ends as checked; `without` is a kind of temporary setting to forbid. */
export function planScenario(scenario: Scenario, without: TemporaryKind | null = null): PlanOutcome {
  const { before, after, clusters, operator, invariants, strategies, helpers = TEMPORARY_KINDS } = scenario;
  return findPlan({
    before,
    after,
    clusters,
    operator,
    invariants,
    strategies,
    helpers: helpers.filter((kind) => kind !== without),
  });
}

/** The actual value of each field that the scenario expects, for direct comparison. */
export function foundOf(scenario: Scenario, outcome: PlanOutcome): Scenario["expect"] {
  const { strategy, phases, helpers, onlyWayOf, why, witness } = scenario.expect;
  if (outcome.kind === "guarded") throw new RangeError("a scenario has no files to guard");
  return {
    result: outcome.kind,
    ...(strategy === undefined || outcome.kind !== "proved" ? {} : { strategy: outcome.strategy }),
    ...(phases === undefined || outcome.kind !== "proved" ? {} : { phases: outcome.phases.length }),
    ...(helpers === undefined || outcome.kind !== "proved" ? {} : { helpers: kindsOf(outcome) }),
    ...(onlyWayOf === undefined ? {} : { onlyWayOf }),
    ...(scenario.expect.findings === undefined ? {} : { findings: newErrors(scenario) }),
    ...(why === undefined ? {} : { why: containing(whyOf(outcome), why) }),
    ...(witness === undefined ? {} : { witness: foundCounterexample(outcome, witness) }),
  };
}

/** The plan file, or else the reason and the counterexample. Caches save walks, so their number is left out, and with it the digest. */
export function resultOf({ before, after }: Scenario, outcome: PlanOutcome): unknown {
  if (outcome.kind !== "proved")
    return [outcome.kind, whyOf(outcome), JSON.stringify(smallestCounterexample(outcome))];
  const context = { version: "0", fleet: null, from: "", to: "", before, after, assumptions: [] };
  const plan = buildPlanFile(outcome, context);
  const phases = plan.phases.map((phase) => ({ ...phase, proof: { ...phase.proof, walks: 0 } }));
  return { ...plan, phases, digest: "" };
}

/** The text of a proved plan. */
export function textOf({ before, after }: Scenario, outcome: PlanOutcome): string {
  if (outcome.kind !== "proved") throw new RangeError(`expected \`proved\`, found \`${outcome.kind}\``);
  const context = { version: "0", fleet: null, from: "", to: "", before, after, assumptions: [] };
  return renderPlanText(viewOf(buildPlanFile(outcome, context)));
}

function kindsOf({ helpers }: Extract<PlanOutcome, { readonly kind: "proved" }>): TemporaryKind[] {
  return [...new Set(helpers.flatMap(({ kind }) => (kind === "trial" ? [] : kind)))].sort();
}

/** The expected words if the message contains them, else the entire message. */
function containing(message: string, words: string): string {
  return message.includes(words) ? words : message;
}

function whyOf(outcome: PlanOutcome): string {
  if (outcome.kind === "refused" || outcome.kind === "unknown") return outcome.why;
  return "tried" in outcome ? (outcome.tried.at(-1)?.why ?? "") : "";
}

type ExpectedCounterexample = NonNullable<Scenario["expect"]["witness"]>;

function foundCounterexample(outcome: PlanOutcome, expected: ExpectedCounterexample): ExpectedCounterexample {
  const found = smallestCounterexample(outcome);
  if (found === null) return {};
  const { flow, verdict, stages } = found;
  return {
    ...(expected.flow === undefined ? {} : { flow: `${flow.from} ${formatIp(flow.to)}` }),
    ...(expected.verdict === undefined ? {} : { verdict }),
    ...(expected.hosts === undefined ? {} : { hosts: stages.map(({ host }) => String(host)).sort() }),
  };
}

/** The smallest counterexample for the last strategy tried. */
export function smallestCounterexample(
  outcome: PlanOutcome,
): Extract<PlanOutcome, { kind: "impossible" }>["tried"][number]["witnesses"][number] | null {
  return "tried" in outcome ? (outcome.tried.at(-1)?.witnesses[0] ?? null) : null;
}
