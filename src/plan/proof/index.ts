/**
 * The proof: every reachable state of a phase keeps the invariants, or here is the smallest witness that one does not.
 *
 * For: being read whole, by one person: it is the reason to trust a plan.
 * Not for: finding plans (`plan/search` gets `provePhase` as a parameter) or judging one state (`simulate/dataplane`).
 * Law: the answer equals that of brute force over all states and all choices of the kernel, flow by flow; what is not modelled
 * gives `unknown`, what is too large gives `gave-up`, and neither is ever `proved`.
 *
 * Folders:
 * - `graph`: one graph for each destination, which bounds what may become of a flow in all states.
 */
export type { WitnessInChange } from "./conditions.js";
export { findConditions } from "./conditions.js";
export type { ProofBudget } from "./enumerate.js";
export { type Foreseen, foreseeHazards } from "./foresee.js";
export type { Bound } from "./graph/bound.js";
export { type Bounds, openBounds } from "./graph/bounds.js";
export { buildStraightJudge } from "./graph/straight-flows.js";
export { Watch } from "./graph/watch.js";
export type { Effort, PhaseProblem, PhaseProof, ProvedFlow, Witness } from "./phase.js";
export { provePhase } from "./prove-phase.js";
export type { Relation } from "./relation.js";
export { buildRelation } from "./relation.js";
