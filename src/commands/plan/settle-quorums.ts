import type { GuardedStep } from "#plan/file/index.js";
import { reviewQuorums } from "#plan/review/index.js";
import { statesOf } from "#plan/search/index.js";
import type { PlanResult } from "./plan-request.js";
import { hasFile } from "./store-plan.js";

/** Adds what a finished plan means for corosync and Ceph, which may refuse it. `target` includes the guarded steps. */
export function settleQuorums(
  result: Omit<PlanResult, "file">,
  guarded: readonly GuardedStep[] = [],
  target = result.after,
): Omit<PlanResult, "file"> {
  const { outcome, before } = result;
  if (before.quorums === undefined || !hasFile(outcome)) return result;
  const { change, phases } =
    outcome.kind === "proved" ? outcome : { change: { before: before.snapshot, changes: [] }, phases: [] };
  const starts = statesOf(
    change.before,
    phases,
    new Map(change.changes.map((each) => [each.host, each])),
  ).slice(0, -1);
  const review = reviewQuorums(before.quorums, { ...change, after: target.snapshot, guarded, starts });
  if (!review.ok)
    return {
      ...result,
      caveats: [],
      outcome: { kind: "refused", why: review.error, findings: [], broken: [] },
    };
  return {
    ...result,
    before: { ...before, quorums: { ...before.quorums, found: review.value.quorums } },
    caveats: [...review.value.caveats, ...result.caveats],
  };
}
