import {
  buildChooser,
  type FlowKey,
  type FlowOutcome,
  startWalk,
  type Walk,
  type World,
  walkFlow,
} from "#simulate/dataplane/index.js";

/** Counts walks down to zero; shared by all flows of one proof. */
export interface ProofBudget {
  left: number;
}

/**
 * Visits every outcome of a flow over all states of the world and all kernel choices. Hosts that the walk never consults are not
 * enumerated, so the cost is the product of the stage counts of its dependencies, not of the fleet.
 *
 * @returns false if the budget ran out first; `visit` returns true to stop early.
 */
export function enumerateFlow(
  world: World,
  key: FlowKey,
  budget: ProofBudget,
  visit: (outcome: FlowOutcome, walk: Walk) => boolean,
): boolean {
  const chooser = buildChooser();
  do {
    if (budget.left <= 0 || world.work.left <= 0) return false;
    budget.left -= 1;
    const walk = startWalk(world, chooser, false);
    if (visit(walkFlow(walk, key), walk)) return true;
  } while (chooser.advance());
  return true;
}
