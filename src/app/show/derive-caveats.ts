import { joinWiring } from "#plan/index.js";
import { type Caveat, type PlanFile, type ReadPlan, replayPlan } from "#plan-file/index.js";
import { findReplayedCaveats } from "#review/index.js";
import { findRunbookOnly } from "#run/index.js";

/** The caveats that follow from the networks and steps of a plan file. Its own list plays no part, but for hosts that come or go, which the networks do not show. */
export function deriveCaveats(read: ReadPlan): readonly Caveat[] {
  const { plan } = read;
  if (plan.result === "nothing-to-do") return (plan.caveats ?? []).filter(({ kind }) => kind === "hosts");
  const joined = joinWiring(read.before, read.after);
  const replay = replayPlan({ ...read, ...joined });
  if (replay.kind === "stuck") return [];
  const way = { ...replay, before: joined.before, strategy: plan.strategy ?? "live", files: plan.files };
  return [...findRunbookOnly(way), ...findReplayedCaveats(plan, way)];
}

/** Those of them of whose kind the file says nothing. Their words differ between versions, so that only kinds are compared. */
export function findOmitted({ caveats = [] }: PlanFile, derived: readonly Caveat[]): readonly Caveat[] {
  return derived.filter(({ kind }) => !caveats.some((stated) => stated.kind === kind));
}

/** A plan as people are shown it: with the caveats that it omits, and with what this version of `apply` refuses. */
export function completeCaveats(read: ReadPlan): PlanFile {
  const { plan } = read;
  const stated = plan.caveats?.filter(({ kind }) => kind !== "runbook-only");
  // A file without the list has a warning of its own in its place.
  if (stated === undefined) return plan;
  return { ...plan, caveats: [...stated, ...findOmitted({ ...plan, caveats: stated }, deriveCaveats(read))] };
}
