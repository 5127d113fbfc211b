import { cached } from "#model/index.js";
import { evaluateFlowOverStates, type PhaseEvaluator, type Related } from "./evaluate-flow.js";
import { buildSituations, type CrowdedPhase } from "./situation.js";

/**
 * Evaluates flows in the world that `open` gives. A flow that was proved in the same situation, in any phase and between any equivalent
 * hosts, is not walked again. In a large crowd its walks count once in each phase, and otherwise each time.
 */
export function shareResults(phase: CrowdedPhase, open: () => Related): PhaseEvaluator["evaluate"] {
  const { proved, results, isLarge } = phase.crowd;
  const situationOf = buildSituations(phase);
  const counted = new Set<string>();
  let broadcasts = 0;
  let given: Related | null = null;
  const observed = ({ world, ...rest }: Related): Related => ({
    ...rest,
    world: { ...world, onBroadcast: () => broadcasts++ },
  });
  const walk: PhaseEvaluator["evaluate"] = (kind, budget) => {
    given ??= observed(open());
    const key = { ...kind.key, host: given.world.indexOf.get(kind.flow.from) ?? -1 };
    return evaluateFlowOverStates(given, { ...kind, key }, budget);
  };
  return (kind, budget) => {
    // The graphs of this phase save most of its walks.
    if (kind.bound?.verdicts != null) return walk(kind, budget);
    const situation = situationOf(kind);
    const known = proved.get(situation);
    const walks = counted.has(situation) ? 0 : (known?.walks ?? 0);
    if (isLarge) counted.add(situation);
    if (known !== undefined && walks <= budget.left) {
      budget.left -= walks;
      return { ...known, hazard: null, unknown: null, isComplete: true };
    }
    const before = { broadcasts, left: budget.left };
    const found = walk(kind, budget);
    if (found.isComplete && (found.hazard ?? found.unknown) === null && broadcasts === before.broadcasts) {
      const walked = before.left - budget.left;
      const name = `${[...found.verdicts]} ${found.losesOnlyInGaps} ${walked}`;
      proved.set(
        situation,
        cached(results, name, () => ({ ...found, walks: walked })),
      );
    }
    return found;
  };
}
