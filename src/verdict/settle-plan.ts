import { type GuardedStep, withCaveats } from "#plan/file/index.js";
import { type NetworkEnds, refused } from "#plan/planner/index.js";
import { findQuorumNeed, listWholeVoters, reviewQuorums, reviewReloads } from "#plan/review/index.js";
import { statesOf } from "#plan/search/index.js";
import { hasFile, type PlanResult, type VerdictOptions } from "./request.js";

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

const WHY =
  "The change reloads config files that contain settings which are not active. That would load them too, and no proof covers them.";

/** Refuses a plan whose reloads would load more than it states. Only the finished plan shows which hosts reload. */
export function stopAtReloads(
  request: VerdictOptions,
  { before, after }: NetworkEnds,
  result: PlanResult,
): PlanResult {
  if (result.file === null) return result;
  const { findings, caveats } = reviewReloads(result.file, before, after);
  if (findings.length > 0 && request.overridesChecks !== true)
    return {
      ...result,
      outcome: { kind: "refused", why: WHY, findings, broken: [] },
      caveats: [],
      file: null,
    };
  const overridden = findings.map(({ message }) => ({
    kind: "request" as const,
    message: `${message} The run would load it, and no proof covers that.`,
  }));
  const added = [...overridden, ...caveats];
  if (added.length === 0) return result;
  return { ...result, caveats: [...result.caveats, ...added], file: withCaveats(result.file, added) };
}
