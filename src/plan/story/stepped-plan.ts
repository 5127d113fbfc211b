import {
  type GuardedStep,
  guardedStepsAt,
  type PlanFile,
  type PlanFilePhase,
  type RunStep,
  type Ways,
} from "#plan/file/index.js";

/** A plan file with the steps that follow from its operations. */
export interface SteppedPlan
  extends Pick<
    PlanFile,
    "strategy" | "clusters" | "quorums" | "guarded" | "gaps" | "caveats" | "switchSteps" | "fix"
  > {
  readonly ends?: Pick<Ways["ends"], "before">;
  readonly phases: readonly (Partial<Pick<PlanFilePhase, "isTrial" | "gate">> & {
    readonly steps: readonly RunStep[];
  })[];
}

/** A phase of a run. It has either proved or guarded steps. */
export interface NumberedPhase {
  /** Counted from 1. */
  readonly number: number;
  readonly isTrial: boolean;
  readonly steps: readonly RunStep[];
  readonly guarded: readonly GuardedStep[];
}

/** All phases in the order in which they run. */
export function listPhases(plan: SteppedPlan): readonly NumberedPhase[] {
  const { phases, guarded } = plan;
  const proved = phases.map(({ steps, isTrial = false }, index) => ({
    isTrial,
    steps,
    guarded: guardedStepsAt(plan, index),
  }));
  const later = (guarded?.batches ?? []).map((batch) => ({ isTrial: false, steps: [], guarded: batch }));
  return [...proved, ...later].map((phase, index) => ({ ...phase, number: index + 1 }));
}

/** Whether a host runs the control plane of a cluster. */
export function isServer({ clusters }: Pick<SteppedPlan, "clusters">, host: string): boolean {
  return clusters.some(({ servers }) => servers.includes(host));
}
