/**
 * The proof: shows that every reachable state of a phase keeps the invariants, or returns the smallest counterexample.
 *
 * For: being read in full by one person, because it is the reason to trust a plan.
 * Not for: finding plans (`plan/search` gets `provePhase` as a parameter) or evaluating one state (`simulate/dataplane`).
 * Law: for each flow, the answer equals that of brute force over all states and all kernel choices. Anything unmodelled gives
 * `unknown`, anything too large gives `gave-up`, and neither is ever `proved`.
 *
 * Folders:
 * - `graph`: one graph per destination, which over-approximates a flow's outcomes in all states.
 */
export type { CounterexampleInChange } from "./conditions.js";
export { findConditions } from "./conditions.js";
export type { ProofBudget } from "./enumerate.js";
export { type Foreseen, foreseeHazards } from "./foresee.js";
export { type Bounds, openBounds } from "./graph/bounds.js";
export type { OverApproximation } from "./graph/over-approximation.js";
export { buildStraightEvaluator } from "./graph/straight-flows.js";
export { Watch } from "./graph/watch.js";
export type {
  Counterexample,
  Crowd,
  Effort,
  PhaseProblem,
  PhaseProof,
  ProvedFlow,
  StartResults,
} from "./phase.js";
export { countStates, provePhase } from "./prove-phase.js";
export type { Relation } from "./relation.js";
export { buildRelation } from "./relation.js";
export { endsOf } from "./situation.js";
