import {
  askEnd,
  askPhases,
  buildEndRequirements,
  checkBatches,
  type HostChange,
  type ProvedPhase,
  resolveWiring,
  type Strategy,
  stageChange,
  withPeers,
} from "#plan/search/index.js";
import type { SwitchStep } from "#plan/steps/index.js";
import { buildProve, type ProvedPhaseProof } from "./proof.js";
import { type MeasuredChange, rateMeasured } from "./rate-measured.js";
import { addTrial, type PhasedChange, type TriedChange } from "./switch/add-trial.js";
import { findSwitchSteps } from "./switch/switch-steps.js";
import { findNewUplinks, type NewUplink } from "./switch/uplinks.js";

/** Proved phases, with the changes that they divide up. */
interface ProvedOrder {
  readonly changes: readonly HostChange[];
  readonly phases: readonly ProvedPhase<ProvedPhaseProof>[];
}

/** The same, with what the switches must do for them. */
export interface SwitchedOrder extends ProvedOrder {
  readonly switchSteps: readonly SwitchStep[];
}

interface Asked extends MeasuredChange {
  readonly strategy: Strategy;
  readonly mayTry: boolean;
}

/**
 * The model's switches carry every tag and size, and suit every bond. This lists what real ones must do for a plan, and gives the plan a
 * trial that tests them before any host depends on them. If no trial can be proved, the steps have no probes.
 */
export function involveSwitches(asked: Asked, proved: ProvedOrder): SwitchedOrder {
  const uplinks = listUplinks(asked, proved.changes);
  const plain = { ...asked, ...proved, probes: [] };
  const order = proveWithTrial(plain, uplinks) ?? addSwitchSteps(plain, uplinks, proved.phases);
  if (order === null) throw new RangeError("a proved plan fails in a phase without steps");
  return order;
}

/** The uplinks that these hosts start to depend on. */
function listUplinks(ends: MeasuredChange, changes: ProvedOrder["changes"]): readonly NewUplink[] {
  const [before, after] = [resolveWiring(ends.before), resolveWiring(ends.after)];
  return changes.flatMap(({ host }) => findNewUplinks(before, after, host));
}

/** Puts a trial before the phases, and proves all of them; null if there is no trial or no proof. */
function proveWithTrial(plan: Asked & PhasedChange, uplinks: readonly NewUplink[]): SwitchedOrder | null {
  const tried = plan.mayTry && uplinks.length > 0 ? addTrial(plan, uplinks) : null;
  return tried && addSwitchSteps({ ...plan, ...tried }, uplinks, null);
}

/** Proves other phases for the same commands, which begin with the same trial; null if one is not safe. A channel follows its host. */
export function moveSwitchSteps(
  plan: Omit<Asked, "mayTry"> & PhasedChange,
  steps: readonly SwitchStep[],
): SwitchedOrder | null {
  const order = addSwitchSteps({ ...plan, probes: [] }, [], null);
  const tags = steps.filter(({ need }) => need === "vlan" || need === "untagged");
  return order && { ...order, switchSteps: [...tags, ...order.switchSteps] };
}

function addSwitchSteps(
  plan: Omit<Asked, "mayTry"> & TriedChange,
  uplinks: readonly NewUplink[],
  proved: ProvedOrder["phases"] | null,
): SwitchedOrder | null {
  const switchSteps = findSwitchSteps(plan, uplinks);
  // A step after the last host needs a gate too.
  const phases = switchSteps.some(({ beforePhase }) => beforePhase > plan.phases.length)
    ? provePhases({ ...plan, phases: [...plan.phases, { steps: [] }] })
    : (proved ?? provePhases(plan));
  return phases && { changes: plan.changes, phases, switchSteps };
}

/** Proves given phases; null if one of them is not safe. */
export function provePhases(plan: Omit<Asked, "mayTry"> & PhasedChange): ProvedOrder["phases"] | null {
  if (checkBatches(plan) !== null) return null;
  const rated = rateMeasured(plan);
  const staged = stageChange(plan, rated.rate);
  const prove = withPeers(buildProve(rated), { ...plan, rate: rated.rate });
  const ask = askPhases(staged, plan.phases);
  const phases: ProvedPhase<ProvedPhaseProof>[] = [];
  for (const [index, phase] of plan.phases.entries()) {
    const answer = prove(ask(index));
    if (answer.kind !== "proved") return null;
    phases.push({ ...phase, proof: answer.proof });
  }
  return prove(askEnd(staged, plan.phases, buildEndRequirements(rated.rate))).kind === "proved"
    ? phases
    : null;
}
