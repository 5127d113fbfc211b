import { findRunbookOnly } from "#apply/prepare/index.js";
import {
  allGuardedStepsOf,
  type Caveat,
  clustersOf,
  type Gap,
  guardedStepsOf,
  type PlanFile,
  type ReadPlan,
  replayPlan,
} from "#plan/file/index.js";
import { findGuardedCaveats } from "#plan/guarded/index.js";
import { findGaps, findReplayedCaveats, joinGaps, type PlannedSteps } from "#plan/review/index.js";

/**
 * Derives the caveats from a plan file's networks and steps. Its own list is ignored, except for added or removed hosts, which the
 * networks do not show.
 */
export function deriveCaveats(read: ReadPlan): readonly Caveat[] {
  const { plan } = read;
  if (plan.result === "nothing-to-do")
    return (plan.caveats ?? []).filter(({ kind, packets }) => kind === "hosts" || packets !== undefined);
  const steps = replaySteps(read);
  return steps === null
    ? []
    : [
        ...findRunbookOnly(steps),
        ...findReplayedCaveats(plan, steps),
        ...findGuardedCaveats(guardedStepsOf(plan), clustersOf(plan), read.before),
      ];
}

/** The gaps derived from a plan file's steps, whatever it lists, plus those that appear only in its list. */
export function deriveGaps(read: ReadPlan): readonly Gap[] {
  const steps = replaySteps(read);
  return joinGaps(
    read.plan,
    steps === null
      ? []
      : findGaps({ ...steps, guarded: allGuardedStepsOf(read.plan), switchSteps: read.plan.switchSteps }),
  );
}

function replaySteps(read: ReadPlan): PlannedSteps | null {
  const { strategy, files } = read.plan;
  const { joined, phases, stuck, ...replay } = replayPlan(read);
  if (stuck !== null) return null;
  const changes = [...replay.changes.values()];
  const clusters = clustersOf(read.plan);
  return { changes, phases, before: joined.before, strategy: strategy ?? "live", clusters, files };
}

/** The derived caveats whose kind the file does not list. Only kinds are compared, because the wording differs between versions. */
export function findOmitted({ caveats = [] }: PlanFile, derived: readonly Caveat[]): readonly Caveat[] {
  return derived.filter(({ kind }) => !caveats.some((stated) => stated.kind === kind));
}

/** Completes a plan for display with the caveats and gaps that it omits, and with anything that this version of `apply` refuses. */
export function completeCaveats(read: ReadPlan): PlanFile {
  const gaps = deriveGaps(read);
  const plan = gaps.length === 0 ? read.plan : { ...read.plan, gaps: [...gaps] };
  const stated = plan.caveats?.filter(({ kind }) => kind !== "runbook-only");
  // A file without the list gets a separate warning instead.
  if (stated === undefined) return plan;
  return { ...plan, caveats: [...stated, ...findOmitted({ ...plan, caveats: stated }, deriveCaveats(read))] };
}
