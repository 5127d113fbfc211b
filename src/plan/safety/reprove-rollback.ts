import { type ReadPlan, replayPlan } from "#plan/file/index.js";
import { describeBackProblem, evaluateRollback, rateMeasured } from "#plan/planner/index.js";
import { orderOf } from "./check-order.js";

/**
 * Lists the unproved parts of a proved plan file's rollback, one sentence per phase. The file's own claims about the rollback are
 * ignored.
 */
export function reproveRollback(read: ReadPlan): readonly string[] {
  const { joined, changes, phases, stuck } = replayPlan(read);
  if (stuck !== null) return [];
  const order = orderOf(read.plan, { ...joined, target: read.after, changes: [...changes.values()], phases });
  return evaluateRollback({ ...order, rated: rateMeasured(order) }).map(describeBackProblem);
}
