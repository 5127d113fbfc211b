import { type PlanView, type RunOutline, viewPlan } from "#output/results/index.js";
import { replayPlan } from "#plan/file/index.js";
import { findStages } from "#plan/story/index.js";
import { loadPlan } from "#workspace/index.js";

/** A plan file and its stages, for display. A file that cannot be read or replayed has neither: a rollback must work without it. */
export function readOutline(path: string): { readonly plan: PlanView | null; readonly stages: RunOutline } {
  try {
    const read = loadPlan(path);
    const plan = read.ok ? viewPlan(read.value.plan, replayPlan(read.value)) : null;
    return { plan, stages: plan === null ? [] : findStages(plan) };
  } catch {
    return { plan: null, stages: [] };
  }
}
