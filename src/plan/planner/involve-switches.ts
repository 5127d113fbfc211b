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
import { addTrial, type TriedChange } from "./switch/add-trial.js";
import { findSwitchSteps } from "./switch/switch-steps.js";
import { findNewUplinks } from "./switch/uplinks.js";

/** Proved phases, with the changes that they divide up. */
interface ProvedOrder {
  readonly changes: readonly HostChange[];
  readonly phases: readonly ProvedPhase<ProvedPhaseProof>[];
}

interface Asked extends MeasuredChange {
  readonly strategy: Strategy;
  readonly mayTry: boolean;
}

/**
 * The model's switches carry every tag and size, and suit every bond. This lists what real ones must do for a plan, and gives the plan a
 * trial that tests them before any host depends on them. If no trial can be proved, the steps have no probes.
 */
export function involveSwitches(
  asked: Asked,
  proved: ProvedOrder,
): ProvedOrder & { readonly switchSteps: readonly SwitchStep[] } {
  const [before, after] = [resolveWiring(asked.before), resolveWiring(asked.after)];
  const uplinks = proved.changes.flatMap(({ host }) => findNewUplinks(before, after, host));
  const plain: TriedChange = { ...asked, ...proved, probes: [] };
  const tried = asked.mayTry && uplinks.length > 0 ? addTrial(plain, uplinks) : null;
  for (const plan of tried === null ? [plain] : [tried, plain]) {
    const switchSteps = findSwitchSteps(plan, uplinks);
    // A step after the last host needs a gate too.
    const closing = switchSteps.some(({ beforePhase }) => beforePhase > plan.phases.length)
      ? [{ steps: [] }]
      : [];
    if (plan === plain && closing.length === 0) return { ...proved, switchSteps };
    const phases = proveAgain({ ...asked, ...plan, phases: [...plan.phases, ...closing] });
    if (phases !== null) return { changes: plan.changes, phases, switchSteps };
  }
  throw new RangeError("a proved plan fails in a phase without steps");
}

function proveAgain(plan: Asked & TriedChange): ProvedOrder["phases"] | null {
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
