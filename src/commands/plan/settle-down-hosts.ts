import type { GuardedStep } from "#plan/file/index.js";
import { refused } from "#plan/planner/index.js";
import { findQuorumNeed, listWholeVoters } from "#plan/review/index.js";
import type { PlanResult } from "./plan-request.js";
import { hasFile } from "./store-plan.js";

/** The search sees only the servers that run. This refuses a finished plan if etcd cannot spare those that are down. */
export function settleDownHosts(
  result: Omit<PlanResult, "file">,
  guarded: readonly GuardedStep[] = [],
): Omit<PlanResult, "file"> {
  const { outcome, before } = result;
  if (before.down === undefined || !hasFile(outcome)) return result;
  const isProved = outcome.kind === "proved";
  const why = findQuorumNeed(before.down.hosts, listWholeVoters(before.down), {
    strategy: isProved ? outcome.strategy : "live",
    changes: isProved ? outcome.change.changes : [],
    guarded,
  });
  return why === null ? result : { ...result, caveats: [], outcome: refused(why) };
}
