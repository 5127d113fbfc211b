import { findWorkingState, loadFleet, loadPlan } from "#workspace/index.js";

/**
 * Returns the directory's fleet file if the plan is for that fleet, so that a run can check the cluster by its definition and not just
 * by its members' names. Returns null if the plan is for another fleet or is unreadable.
 */
export function findFleetOfPlan(folder: string, planPath: string): string | null {
  const { fleet: file } = findWorkingState(folder);
  const plan = file === null ? null : loadPlan(planPath);
  if (file === null || !plan?.ok || plan.value.plan.fleet === "") return null;
  const loaded = loadFleet(file);
  return loaded.ok && loaded.value.fleet.name === plan.value.plan.fleet ? file : null;
}
