import { awaitedBy, cutoverOf, rebindingOf } from "#model/difference/index.js";
import { type HostId, isSameValue } from "#model/index.js";
import { type HostRange, type Layering, type Mover, type Precedence, solve } from "../phases/constraints.js";
import type {
  HostChange,
  Phase,
  PhaseCounterexample,
  Prove,
  ProvedPhase,
  RequirementOf,
  Search,
  Step,
} from "../phases/plan.js";
import { allowedRanges, askEnd, askPhases } from "../phases/staging.js";
import { findContradiction, type SearchLesson } from "./contradiction.js";
import { buildProposer, foreseeClauses, type SearchOutlook } from "./foresight.js";
import { learn } from "./learn.js";

/** One change to find phases for. */
export interface SearchProblem<P, W extends PhaseCounterexample> extends SearchOutlook {
  /** Clauses that hold whatever the proof says (one host at a time, for instance). */
  readonly given: readonly (readonly Precedence[])[];
  /** The minimum number of phases that these clauses need. */
  readonly minPhases: number;
  readonly prove: Prove<P, W>;
  /** The requirements after the last phase, whatever caches contain; null if more phases follow. */
  readonly atEnd: RequirementOf | null;
}

const MAX_ATTEMPTS = 200;
/** A flow that is unknown in this many states is unknown in most orders. */
const MAX_UNKNOWN = 12;
const MAX_STEPS = 20_000;

/**
 * Proposes phases, has them proved, turns each counterexample into a constraint and proposes again. Returns the fewest phases in which
 * every state is proved, or the counterexamples that no order avoids, smallest first.
 */
export function searchPhases<P, W extends PhaseCounterexample>(problem: SearchProblem<P, W>): Search<P, W> {
  const unknowns: W[] = [];
  const search = searchAround(problem, unknowns);
  const [unknown] = unknowns;
  // An order rejected because of an unknown may be safe, so failing to find another does not make the change impossible.
  return unknown === undefined || search.kind === "proved"
    ? search
    : { kind: "unknown", witness: unknown, attempts: search.attempts };
}

/** States in which a flow's outcome is unknown are avoided like failing ones, and recorded. */
function searchAround<P, W extends PhaseCounterexample>(
  problem: SearchProblem<P, W>,
  unknowns: W[],
): Search<P, W> {
  const movers = problem.changes.map(moverOf);
  const { minPhases } = problem;
  const maxPhases = Math.max(minPhases, countOperations(movers));
  const clauses: (readonly Precedence[])[] = [...problem.given];
  const lessons: SearchLesson<W, readonly Precedence[]>[] = [];
  const counterexamples: W[] = [];
  const proved: ProvedPhase<P>[] = [];
  const limits = { movers, minPhases, maxPhases, maxSteps: MAX_STEPS };
  const propose = buildProposer(limits, foreseeClauses(problem));
  const quickly = { ...limits, minPhases: maxPhases, maxSteps: MAX_CORE_STEPS };
  const canOrder = (some: readonly (readonly Precedence[])[]): boolean =>
    solve({ ...quickly, clauses: [...problem.given, ...some] }) !== "impossible";
  for (let attempts = 1; attempts <= MAX_ATTEMPTS; attempts += 1) {
    const layering = propose(clauses);
    if (layering === "impossible") {
      const core = sortBySize(findContradiction(lessons, canOrder));
      const rest = sortBySize(counterexamples.filter((counterexample) => !core.includes(counterexample)));
      return { kind: "impossible", core, witnesses: [...core, ...rest], attempts };
    }
    if (layering === "gave-up")
      return giveUp("there are too many ordering constraints to solve", counterexamples, attempts);
    const evaluated = provePhases(problem, phasesOf(movers, layering), proved);
    if (evaluated.kind === "proved") return { ...evaluated, changes: problem.changes, attempts };
    if (evaluated.kind === "gave-up") return giveUp(evaluated.why, counterexamples, attempts);
    if (isMostlyUnknown(evaluated, unknowns))
      return giveUp("too many flows depend on settings that are not modelled", counterexamples, attempts);
    counterexamples.push(evaluated.witness);
    const lesson = { witness: evaluated.witness, clauses: learn(problem, evaluated, attempts) };
    lessons.push(lesson);
    clauses.push(...lesson.clauses);
  }
  return giveUp(
    `none of the first ${MAX_ATTEMPTS} orders could be proved safe`,
    counterexamples,
    MAX_ATTEMPTS,
  );
}

function moverOf({ host, operations, stages }: HostChange): Mover {
  return {
    host,
    operations: operations.length,
    together: cutoverOf({ stages }) ?? rebindingOf(stages),
    // Duplicate address detection ends whether the host waits for it or not.
    tied: operations.flatMap((operation, index) => (awaitedBy(operation) === null ? [] : index + 1)),
  };
}

function isMostlyUnknown<W>(
  { kind, witness }: { readonly kind: "hazard" | "unknown"; readonly witness: W },
  unknowns: W[],
): boolean {
  if (kind === "unknown") unknowns.push(witness);
  return unknowns.length > MAX_UNKNOWN;
}

/** Much lower than the search's own limit; anything undecided by then counts as yes. */
const MAX_CORE_STEPS = 2_000;

/** One operation in each phase: more phases than that are never needed. */
function countOperations(movers: readonly Mover[]): number {
  return movers.reduce((sum, mover) => sum + mover.operations, 0);
}

function giveUp<W extends PhaseCounterexample>(
  why: string,
  counterexamples: readonly W[],
  attempts: number,
): Extract<Search<never, W>, { readonly kind: "gave-up" }> {
  return { kind: "gave-up", why, witnesses: sortBySize(counterexamples), attempts };
}

type Evaluated<P, W> =
  | { readonly kind: "proved"; readonly phases: readonly ProvedPhase<P>[] }
  | {
      readonly kind: "hazard" | "unknown";
      readonly witness: W;
      readonly ranges: ReadonlyMap<HostId, HostRange>;
    }
  | { readonly kind: "gave-up"; readonly why: string };

/** Updates `proved`, the safe phases of the last order. A proof depends only on its phase and those before, so a common start is kept. */
function provePhases<P, W extends PhaseCounterexample>(
  problem: SearchProblem<P, W>,
  phases: readonly Phase[],
  proved: ProvedPhase<P>[],
): Evaluated<P, W> {
  const changed = proved.findIndex(({ steps }, index) => !isSameValue(steps, phases[index]?.steps));
  if (changed >= 0) proved.length = changed;
  const ask = askPhases(problem, phases);
  for (const [index, phase] of phases.entries()) {
    if (index < proved.length) continue;
    const answer = problem.prove(ask(index));
    if (answer.kind === "gave-up") return answer;
    if (answer.kind !== "proved") return { ...answer, ranges: allowedRanges(problem, phases, index) };
    proved.push({ ...phase, proof: answer.proof });
  }
  const end = evaluateEnd(problem, phases);
  return end ?? { kind: "proved", phases: proved };
}

/** Checks the final state, in which caches may still contain old entries. null if it is safe. */
function evaluateEnd<P, W extends PhaseCounterexample>(
  problem: SearchProblem<P, W>,
  phases: readonly Phase[],
): Exclude<Evaluated<P, W>, { readonly kind: "proved" }> | null {
  if (problem.atEnd === null) return null;
  const answer = problem.prove(askEnd(problem, phases, problem.atEnd));
  if (answer.kind === "proved") return null;
  const ranges = allowedRanges(problem, phases, phases.length);
  return answer.kind === "gave-up" ? answer : { ...answer, ranges };
}

/** Groups each phase's operations into steps. Empty phases are dropped, unless nothing changes at all. */
function phasesOf(movers: readonly Mover[], layering: Layering): readonly Phase[] {
  const last = Math.max(0, ...[...layering.values()].map((own) => own.at(-1) ?? 0));
  const phases: Phase[] = [];
  for (let phase = 0; phase <= last; phase += 1) {
    const steps = movers.flatMap(({ host }): readonly Step[] => {
      const own = layering.get(host) ?? [];
      const fromStage = own.filter((at) => at < phase).length;
      const toStage = own.filter((at) => at <= phase).length;
      return toStage > fromStage ? [{ host, fromStage, toStage }] : [];
    });
    if (steps.length > 0 || movers.length === 0) phases.push({ steps });
  }
  return phases;
}

function sortBySize<W extends PhaseCounterexample>(counterexamples: readonly W[]): readonly W[] {
  return [...counterexamples].sort((a, b) => a.stages.length - b.stages.length);
}
