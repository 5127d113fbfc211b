import { type HostId, memoized, type Recollection, type Requirement, type StagedHost } from "#model/index.js";
import { isIPv6 } from "#model/ip/index.js";
import {
  type FlowKind,
  type FlowOutcome,
  type HostIndex,
  startWalk,
  type Verdict,
  type Walk,
  type World,
  walkFlow,
} from "#simulate/dataplane/index.js";
import type { RawCounterexample } from "./counterexample.js";
import { isInGap, viewAroundGaps } from "./cutovers.js";
import { enumerateFlow, type ProofBudget } from "./enumerate.js";
import { buildGrade, type Grade, gradeVerdict, isExit } from "./grade.js";
import type { Bounds } from "./graph/bounds.js";
import { narrowWorld } from "./graph/narrow-world.js";
import { isShownByEnds, type OverApproximation } from "./graph/over-approximation.js";
import type { PhaseProblem, ProvedFlow } from "./phase.js";
import type { Relation } from "./relation.js";

/** A world, and what it is compared with if it contains unknown firewalls. */
export interface Related extends Pick<PhaseProblem, "mayPause" | "mayOverstate" | "stagesFor"> {
  readonly world: World;
  readonly relation: Relation | null;
}

/** One flow's outcomes in all states. */
export interface EvaluatedFlow extends Pick<ProvedFlow, "losesOnlyInGaps"> {
  readonly verdicts: ReadonlySet<Verdict>;
  readonly hazard: RawCounterexample | null;
  readonly unknown: RawCounterexample | null;
  readonly isComplete: boolean;
}

/** Evaluates the flows of one phase. */
export interface PhaseEvaluator {
  /** The hosts that its counterexamples refer to by index. */
  readonly hosts: readonly StagedHost[];
  readonly bounds: Bounds | null;
  readonly evaluate: (
    kind: FlowKind<Requirement> & { readonly bound: OverApproximation | null },
    budget: ProofBudget,
  ) => EvaluatedFlow;
}

const DELIVERED: EvaluatedFlow = {
  verdicts: new Set(["delivered"]),
  hazard: null,
  unknown: null,
  isComplete: true,
};

/** So many walks go into the search for a flow's smallest hazard. */
const WALKS_FOR_SMALLEST = 1024;

/**
 * Evaluates a flow over all states. If the graphs have over-approximated it, hosts need only the stages that it can distinguish, and
 * the walks stop once they have shown every verdict of a safe over-approximation.
 */
export function evaluateFlowOverStates(
  given: Related,
  kind: FlowKind<Requirement> & { readonly bound: OverApproximation | null },
  budget: ProofBudget,
): EvaluatedFlow {
  const { bound } = kind;
  if (bound?.verdicts == null) return evaluateMetStages(given, kind, budget);
  const isGood = isGoodOverApproximation(given.world, kind, bound);
  if (isGood && isShownByEnds(bound)) return { ...DELIVERED, verdicts: new Set(bound.verdicts) };
  const world = narrowWorld(given.world, bound.trail);
  if (isGood) return showVerdicts(world, { ...kind, most: bound.verdicts.length }, budget);
  const narrow = enumerateVerdicts({ world, relation: given.relation }, kind, budget);
  if (narrow.hazard !== null)
    return withKnownHazard(given, kind, budget, widen(narrow.hazard, world, given.world));
  // Whether a long loop is detected before the TTL expires depends on everything that its hosts learn.
  return bound.verdicts.includes("loop") ? enumerateVerdicts(given, kind, budget) : narrow;
}

/** Whether every outcome that the graphs allow meets the flow's requirement, and none is a loop. */
export function isGoodOverApproximation(
  world: HostIndex,
  { key, demand }: Pick<FlowKind<Requirement>, "key" | "demand">,
  { verdicts, exits }: OverApproximation,
): boolean {
  if (verdicts === null || verdicts.includes("loop")) return false;
  if (typeof demand === "string")
    return verdicts.every((verdict) => gradeVerdict(verdict, demand) === "good");
  return key.size === undefined && exits.every(isExit(world, key, demand));
}

/** Tries every host's last stage first: together with the first stages, that shows the verdicts before and after. */
function showVerdicts(
  world: World,
  { key, most }: Pick<FlowKind<Requirement>, "key"> & { readonly most: number },
  budget: ProofBudget,
): EvaluatedFlow {
  const last = startWalk(
    world,
    { choose: (options) => Math.max(0, options - 1), advance: () => false },
    false,
  );
  const verdicts = new Set([walkFlow(last, key).verdict]);
  budget.left -= Math.min(1, budget.left);
  const isComplete = enumerateFlow(world, key, budget, ({ verdict }) => verdicts.add(verdict).size === most);
  return { verdicts, hazard: null, unknown: null, isComplete };
}

/** Converts a hazard from the narrow world's numbering to the full world's. Hosts that had no choice are shown in their first stage. */
function widen(hazard: RawCounterexample, narrow: World, whole: World): RawCounterexample {
  const numberOf = (host: number, stage: number): number => {
    const [some, all] = [narrow.hosts[host], whole.hosts[host]];
    const state = some?.stages[stage];
    return some === all || state === undefined ? stage : (all?.stages.indexOf(state) ?? 0);
  };
  const stages = new Map([...hazard.stages].map(([host, stage]) => [host, numberOf(host, stage)]));
  const still = [...narrow.hosts.keys()].filter((host) => narrow.hosts[host]?.stages.length === 1);
  return { ...hazard, stages, shown: new Map([...still.map((host) => [host, 0] as const), ...stages]) };
}

/** Skips the stages after commands that the flow cannot meet. A counterexample is sought among all stages, to be the smallest. */
function evaluateMetStages(given: Related, kind: FlowKind<Requirement>, budget: ProofBudget): EvaluatedFlow {
  const met = given.stagesFor?.(kind.key.to);
  if (met === undefined || met.size === 0) return evaluateAroundGaps(given, kind, budget);
  const short = evaluateAroundGaps({ ...given, world: keepStages(given.world)(met) }, kind, budget);
  return (short.hazard ?? short.unknown) === null ? short : evaluateAroundGaps(given, kind, budget);
}

const keepStages = memoized((world: World) =>
  memoized(
    (met: ReadonlyMap<HostId, readonly number[]>): World => ({
      ...world,
      hosts: world.hosts.map((host) => {
        const only = met.get(host.id);
        return only === undefined ? host : { ...host, only };
      }),
    }),
  ),
);

/**
 * Any outcome is allowed while an end of the flow is in its cutover, and these are most states. They are searched only for one loss,
 * so that the plan can tell which flows the gap concerns.
 */
function evaluateAroundGaps(given: Related, kind: FlowKind<Requirement>, budget: ProofBudget): EvaluatedFlow {
  const views = mayStop(given, kind) ? viewAroundGaps(given.world, kind) : null;
  if (views === null) return enumerateVerdicts(given, kind, budget);
  const outside = enumerateVerdicts({ ...given, world: views.outside }, kind, budget);
  if (given.mayOverstate || outside.hazard !== null || !outside.verdicts.has("delivered")) return outside;
  const verdicts = new Set(outside.verdicts);
  const key = given.relation === null ? kind.key : { ...kind.key, followsFilters: true as const };
  const isComplete = enumerateFlow(views.lossFirst, key, budget, ({ verdict }) => {
    if (verdict !== "delivered") verdicts.add("lost");
    return verdict !== "delivered";
  });
  return {
    ...outside,
    verdicts,
    losesOnlyInGaps: outside.verdicts.size === 1,
    isComplete: isComplete && outside.isComplete,
  };
}

function mayStop({ world, mayPause }: Related, { flow, demand }: FlowKind<Requirement>): boolean {
  // In IPv4, only a change of links needs a cutover.
  const mayHaveGap = world.layer2Varying.length > 0 || isIPv6(flow.to);
  return mayHaveGap && demand !== "lost" && mayPause?.(flow) === true;
}

/** Looks for a smaller hazard than a known one, but only in the first walks. */
function withKnownHazard(
  given: Related,
  kind: FlowKind<Requirement>,
  budget: ProofBudget,
  known: RawCounterexample,
): EvaluatedFlow {
  const few = { left: Math.min(WALKS_FOR_SMALLEST, budget.left) };
  budget.left -= few.left;
  const first = enumerateVerdicts(given, kind, few);
  budget.left += few.left;
  return { ...first, hazard: first.hazard ?? known };
}

/** Visits outcomes up to the budget, and keeps the hazard with the fewest stages from the first thousand walks. */
function enumerateVerdicts(given: Related, kind: FlowKind<Requirement>, budget: ProofBudget): EvaluatedFlow {
  const [{ world, relation }, { key: asked, demand }] = [given, kind];
  const verdicts = new Set<Verdict>();
  const limit = budget.left - WALKS_FOR_SMALLEST;
  let hazard: RawCounterexample | null = null;
  let unknown: RawCounterexample | null = null;
  const key = relation === null ? asked : { ...asked, followsFilters: true as const };
  const relate = (outcome: FlowOutcome): FlowOutcome | null => relation?.relate(asked, outcome) ?? null;
  const known = relation === null ? (outcome: FlowOutcome): FlowOutcome => outcome : relate;
  const grade = buildGrade(world, key, demand);
  const gradeWalk = (walk: Walk, outcome: FlowOutcome): Grade =>
    isInGap(walk, asked, outcome) && mayStop(given, kind) ? "good" : grade(outcome);
  const isComplete = enumerateFlow(world, key, budget, (walked, walk) => {
    const outcome = known(walked);
    if (outcome === null) return false;
    verdicts.add(outcome.verdict);
    const memories = [...walk.recalled.values()].filter((memory) => memory !== null);
    const graded = isForgiven(demand, memories) ? "good" : gradeWalk(walk, outcome);
    if (graded === "good" || (graded === "unknown" && unknown !== null)) return false;
    const stages = new Map(walk.support.map((host) => [host, walk.stageOf[host] ?? 0]));
    const { verdict } = outcome;
    const raw = { key, demand, verdict, stages, memories, isBad: isLike(grade, outcome, known) };
    if (graded === "unknown") unknown = raw;
    else if (hazard === null || sizeOf(raw) < sizeOf(hazard)) hazard = raw;
    return hazard !== null && budget.left <= limit;
  });
  return { verdicts, hazard, unknown, isComplete };
}

/**
 * A loop caused only by a stale entry ends with that entry, within seconds. It counts against flows that must be delivered, but not
 * against unprotected ones: every address that a forwarding host gives up would cause such a loop.
 */
function isForgiven(requirement: Requirement, memories: readonly Recollection[]): boolean {
  return requirement === "free" && memories.length > 0;
}

/** Measures how hard a counterexample is to read. One without memories is also easier to avoid. */
function sizeOf({ stages, memories }: RawCounterexample): number {
  return stages.size + 2 * memories.length;
}

/** A reduced counterexample must have the same verdict and the same grade. */
function isLike(
  grade: (outcome: FlowOutcome) => Grade,
  outcome: FlowOutcome,
  known: (walked: FlowOutcome) => FlowOutcome | null,
): (other: FlowOutcome) => boolean {
  const graded = grade(outcome);
  return (walked) => {
    const other = known(walked);
    return other?.verdict === outcome.verdict && grade(other) === graded;
  };
}
