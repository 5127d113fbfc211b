import type { Invariant } from "#model/index.js";
import { findChanges, planChange } from "#plan/search/index.js";
import { findBrokenFlows } from "./broken-flows.js";
import { buildProved } from "./build-proved.js";
import { findCutGuests } from "./cut-guests.js";
import { findLostAttribute } from "./find-lost-attribute.js";
import { involveSwitches, provePhases } from "./involve-switches.js";
import type { SnapshotEnds } from "./note-backends.js";
import { joinParts } from "./parts/join-parts.js";
import { type PartOrder, splitChange } from "./parts/split-change.js";
import type { NetworkChange, PlanOutcome } from "./plan-outcome.js";
import { buildPlanProblem } from "./plan-problem.js";
import type { PlanTask } from "./plan-task.js";
import { newWorkBudget } from "./proof.js";
import { rateMeasured } from "./rate-measured.js";
import { withCutovers } from "./take-turns.js";

const PROVED_LIVE = { strategy: "live", outcome: "proved", why: null, witnesses: [], helped: null } as const;

/**
 * Plans a change as several, one after the other, such as a new bond and then jumbo frames. The parts only propose an order: their
 * phases are joined, and proved as one plan between the real start and target.
 *
 * @returns null unless that keeps the cluster running.
 */
export function planInParts(whole: PlanTask, change: NetworkChange): PlanOutcome | null {
  // The search for the whole change may have used up its budget.
  const task = { ...whole, strategies: ["live"] as const, budget: newWorkBudget() };
  const findOrder = (ends: SnapshotEnds, isLast: boolean): PartOrder | null =>
    findLiveOrder(isLast ? task : { ...task, invariants: beforeTheEnd(task.invariants) }, ends);
  for (const parts of splitChange(change, findOrder)) {
    const joined = joinParts(parts);
    if (joined === null) continue;
    const asked = { ...task, ...joined, target: whole.after, strategy: "live" } as const;
    const phases = findCutGuests(asked, task.invariants).length > 0 ? null : provePhases(asked);
    if (phases === null) continue;
    const order = involveSwitches({ ...asked, mayTry: task.helpers?.length !== 0 }, { ...joined, phases });
    return buildProved(change, {
      ...order,
      strategy: "live",
      attempts: joined.attempts,
      tried: [PROVED_LIVE],
    });
  }
  return null;
}

/** What an invariant requires of the target need not hold after a first part. The proof of the whole has the invariants as stated. */
function beforeTheEnd(invariants: readonly Invariant[]): readonly Invariant[] {
  return invariants.flatMap((each) => (each.expect === "delivered" ? [] : { ...each, expect: "free" }));
}

function findLiveOrder(task: PlanTask, { before, after }: SnapshotEnds): PartOrder | null {
  const found = findChanges(before, after);
  if (found.kind !== "found" || findLostAttribute(found.changes) !== null) return null;
  const changes = withCutovers({ before, after, changes: found.changes, measured: [] });
  const asked = { ...task, before, after, changes };
  const rated = rateMeasured(asked);
  if (findBrokenFlows(rated, after).length > 0) return null;
  const search = planChange(buildPlanProblem(asked, rated)).at(-1)?.search;
  return search?.kind === "proved" ? search : null;
}
