import { findWorkingState, loadFleet } from "#workspace/index.js";
import { show } from "../show/show.js";

/**
 * The fleet file of a folder, where a plan is for its fleet: a run then judges the cluster by what it is, and not by the names of its members alone.
 * null for a plan of another fleet, or one that cannot be read.
 */
export function findFleetOfPlan(folder: string, planPath: string): string | null {
  const { fleet: file } = findWorkingState(folder);
  const plan = file === null ? null : show(planPath);
  if (file === null || !plan?.ok || plan.value.plan.fleet === "") return null;
  const loaded = loadFleet(file);
  return loaded.ok && loaded.value.fleet.name === plan.value.plan.fleet ? file : null;
}
