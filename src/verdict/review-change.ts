import { evaluateRules } from "#edit/firewall/index.js";
import { listNotCovered } from "#plan/file/index.js";
import { findBadState, type PlanIntent, type PlanOutcome, putOneHostFirst } from "#plan/planner/index.js";
import {
  assumeMeasured,
  compareEnds,
  type Freeing,
  findFreeingInvariants,
  findUnownedHops,
} from "#plan/review/index.js";
import { listCaveats, listPhaseCaveats } from "./caveats.js";
import { nameBrokenFlows } from "./name-broken-flows.js";
import { raise } from "./objection.js";
import { TO_REST } from "./objections-to-rest.js";
import { type DecidedChange, placeEnds } from "./request.js";
import { findOrder, hasPlan } from "./search-change.js";
import type { ReviewedChange, SearchedChange } from "./stages.js";

/** Adds the caveats, and what the model does not hold. That makes the outcome unknown, unless guarded steps will cover it. */
export function reviewChange(change: SearchedChange, isGuarded = false): Omit<DecidedChange, "file"> {
  const { request, checked, before, after, intent, lines } = change;
  const reviewed = findRest(change, isGuarded);
  const table = TO_REST.filter(({ leadsTo }) => !isGuarded || leadsTo !== "guardable");
  const { outcome: raised, objections } = raise(table, reviewed, request);
  const caveats = listCaveats({ ...reviewed, outcome: raised, objections });
  const isInPart = change.down !== null || listNotCovered({ caveats }).length > 0;
  const outcome = isInPart && !isGuarded ? putOneHostFirst(raised, intent) : raised;
  const hops = findUnownedHops(outcome, checked);
  const freeing =
    hops.length > 0
      ? null
      : freeBroken(outcome, change, (invariants) => findOrder(change, invariants).outcome);
  return {
    outcome:
      outcome.kind === "refused"
        ? { ...outcome, findings: [...outcome.findings, ...hops], broken: freeing?.flows ?? outcome.broken }
        : outcome,
    objections: [...nameBrokenFlows(outcome, freeing, change), ...objections],
    checked,
    change,
    assumptions: [...new Set([...before.assumptions, ...assumeMeasured(before), ...after.assumptions])],
    caveats: [...caveats, ...listPhaseCaveats({ ...reviewed, outcome })],
    badState: findBadState(outcome, after.snapshot),
    unmodelledLines: lines.unmodelled,
    wayOut: freeing?.lines ?? null,
  };
}

function findRest(change: SearchedChange, isGuarded: boolean): ReviewedChange {
  const { request, outcome } = change;
  const placed = placeEnds(request, change);
  const differences = compareEnds(change, outcome).filter(
    ({ kind }) => !isGuarded || (kind !== "setting" && kind !== "known-setting"),
  );
  const rules = evaluateRules({
    ...placed,
    outcome,
    isGuarded,
    hasLosses: (change.underNewRules?.losses.length ?? 0) > 0,
    hasDoubts: change.underNewRules?.hasDoubts === true,
    hasPlan: (start, end) => hasPlan(change, { before: start, after: end }),
  });
  return { ...change, isGuarded, placed, differences, rules };
}

/**
 * If the only obstacles are flows that were not explicitly required, returns the invariants that exempt them and so make a plan
 * possible. The same applies to flows that work for reasons the model cannot explain.
 */
function freeBroken(
  outcome: PlanOutcome,
  { before, intent }: SearchedChange,
  planAgain: (invariants: PlanIntent["invariants"]) => PlanOutcome,
): Freeing | null {
  if (before.snapshot.hosts.size > MAX_ADVISED_HOSTS) return null;
  const isMeasured = outcome.kind === "unknown" && before.measurement !== undefined;
  const broken = outcome.kind === "refused" ? outcome.broken : isMeasured ? outcome.flows : [];
  return findFreeingInvariants(broken, intent, planAgain, before.snapshot);
}

/** Each try plans the whole change again. */
const MAX_ADVISED_HOSTS = 64;
