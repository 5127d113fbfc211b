import { findRunbookOnly } from "#apply/prepare/index.js";
import { evaluateRules } from "#edit/firewall/index.js";
import { findPinCaveats } from "#edit/pins/index.js";
import { type Caveat, findChangedFiles } from "#plan/file/index.js";
import { findRemainingVips } from "#plan/guarded/index.js";
import { findBadState, type PlanIntent, type PlanOutcome, planIntent } from "#plan/planner/index.js";
import {
  admitEndedLeases,
  admitK3sDoubts,
  assumeMeasured,
  compareEnds,
  type Freeing,
  findDnsCaveats,
  findFreeingInvariants,
  findMeasuredCaveats,
  findStepCaveats,
  findUnknownRules,
  findUnownedHops,
  isOpen,
  stopAtLines,
} from "#plan/review/index.js";
import type { Network } from "#simulate/boot/index.js";
import { openScans } from "#workspace/index.js";
import type { PlanResult } from "./plan-request.js";
import { findOrder, hasPlan, type SearchedChange } from "./search-change.js";
import { hasFile, namingOf } from "./store-plan.js";

/** Adds the caveats, and what the model does not hold. That makes the outcome unknown, unless guarded steps will cover it. */
export function reviewChange(change: SearchedChange, isGuarded = false): Omit<PlanResult, "file"> {
  const { request, given, checked, before, after, measured, lines, outcome: searched } = change;
  const overridesChecks = request.overridesChecks === true;
  const ends = compareEnds(before, after, searched).filter(
    ({ kind }) => !isGuarded || (kind !== "setting" && kind !== "known-setting"),
  );
  const found = isGuarded
    ? searched
    : admitDifferences(admitK3sDoubts(admitEndedLeases(searched, given), given, overridesChecks), ends);
  const naming = namingOf(request, before);
  const placed = { before: naming.place(before), after: naming.place(after) };
  const { outcome: ruled, caveats: ofRules } = evaluateRules({
    ...{ ...placed, outcome: found, overridesChecks, isGuarded },
    hasPlan: (start, end) => hasPlan({ request, measured, before: start, after: end }),
  });
  const outcome = isGuarded ? ruled : stopAtLines(ruled, lines);
  const assumptions = [...new Set([...before.assumptions, ...assumeMeasured(before), ...after.assumptions])];
  const badState = findBadState(outcome, after.snapshot);
  const intent = planIntent(before, after);
  const files = hasFile(outcome) ? findChangedFiles(before, after) : [];
  const caveats = [
    ...(after.caveats ?? []).map((message) => ({ kind: "request", message }) as const),
    ...(outcome.kind === "proved" ? findRemainingVips(change) : []),
    ...[...ends, ...findUnknownRules(checked.findings)].filter(isAbout(outcome)),
    ...ofRules,
    ...findDnsCaveats(outcome, lines, isGuarded),
    ...findPinCaveats({ ...placed, outcome, files }, openScans),
    ...(outcome.kind === "proved" ? findMeasuredCaveats(measured, before, intent) : []),
    ...stepCaveats(outcome, intent),
  ];
  const hops = findUnownedHops(outcome, checked);
  const freeing =
    hops.length > 0
      ? null
      : freeBroken(outcome, before, after, (invariants) => findOrder(change, invariants));
  return {
    outcome:
      outcome.kind === "refused"
        ? { ...outcome, findings: [...outcome.findings, ...hops], broken: freeing?.flows ?? outcome.broken }
        : outcome,
    ...{ checked, assumptions, caveats, badState, before, after },
    unmodelledLines: lines.unmodelled,
    wayOut: freeing?.lines ?? null,
  };
}

/** Two sides with the same network may still differ in settings whose effect is unknown. Then "nothing to do" cannot be claimed. */
function admitDifferences(outcome: PlanOutcome, caveats: readonly Caveat[]): PlanOutcome {
  if (outcome.kind !== "nothing-to-do" || !caveats.some(isOpen)) return outcome;
  const why = "The network stays the same, but some changed settings need a restart or are not modelled.";
  return { kind: "unknown", why, flows: [], tried: [] };
}

/** If nothing changes, no cluster is affected either. If there is no plan, only the obstacles matter. */
function isAbout({ kind }: PlanOutcome): (caveat: Caveat) => boolean {
  if (kind === "proved") return () => true;
  return (caveat) =>
    caveat.kind !== "distribution" &&
    caveat.kind !== "packet-filter" &&
    (kind !== "refused" || caveat.kind === "unmodelled");
}

function stepCaveats(outcome: PlanOutcome, intent: PlanIntent): readonly Caveat[] {
  if (outcome.kind !== "proved") return [];
  return [...findStepCaveats(outcome, intent), ...findRunbookOnly({ ...outcome, ...outcome.change })];
}

/**
 * If the only obstacles are flows that were not explicitly required, returns the invariants that exempt them and so make a plan
 * possible. The same applies to flows that work for reasons the model cannot explain.
 */
function freeBroken(
  outcome: PlanOutcome,
  before: Network,
  after: Network,
  planAgain: (invariants: PlanIntent["invariants"]) => PlanOutcome,
): Freeing | null {
  if (before.snapshot.hosts.size > MAX_ADVISED_HOSTS) return null;
  const isMeasured = outcome.kind === "unknown" && before.measurement !== undefined;
  const broken = outcome.kind === "refused" ? outcome.broken : isMeasured ? outcome.flows : [];
  return findFreeingInvariants(broken, planIntent(before, after), planAgain, before.snapshot);
}

/** Each try plans the whole change again. */
const MAX_ADVISED_HOSTS = 64;
