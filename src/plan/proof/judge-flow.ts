import type { Demand, Recollection } from "#model/index.js";
import {
  type FlowKind,
  type FlowOutcome,
  startWalk,
  type Verdict,
  type World,
  walkFlow,
} from "#simulate/dataplane/index.js";
import { enumerateFlow, type ProofBudget } from "./enumerate.js";
import { buildGrade, type Grade, gradeVerdict, isExit } from "./grade.js";
import { type Bound, isShownByEnds } from "./graph/bound.js";
import { narrowWorld } from "./graph/narrow-world.js";
import type { Relation } from "./relation.js";
import { isDeliveredByUnion } from "./union-graph.js";
import type { RawWitness } from "./witness.js";

/** A world, and what it is compared with where packet filters are in it that nobody knows. */
export interface Related {
  readonly world: World;
  readonly relation: Relation | null;
}

/** What became of one flow in all states. */
export interface JudgedFlow {
  readonly verdicts: ReadonlySet<Verdict>;
  readonly hazard: RawWitness | null;
  readonly unknown: RawWitness | null;
  readonly isComplete: boolean;
}

const DELIVERED: JudgedFlow = {
  verdicts: new Set(["delivered"]),
  hazard: null,
  unknown: null,
  isComplete: true,
};

/** Flows of few states are enumerated at once; for the others the union graph is asked first. */
const SMALL_SUPPORT_WALKS = 1024;

/**
 * Judges a flow over all states. Where graphs have bounded it, hosts need only the stages that it can tell apart, and the walks end when they
 * have shown every verdict of a good bound.
 */
export function judgeFlowOverStates(
  given: Related,
  kind: FlowKind<Demand> & { readonly bound: Bound | null },
  budget: ProofBudget,
): JudgedFlow {
  const { bound } = kind;
  if (bound?.verdicts == null) return judgeByWalks(given, kind, budget, null);
  const isGood = isGoodBound(given.world, kind, bound);
  if (isGood && isShownByEnds(bound)) return { ...DELIVERED, verdicts: new Set(bound.verdicts) };
  const world = narrowWorld(given.world, bound.trail);
  if (isGood) return showVerdicts(world, { ...kind, most: bound.verdicts.length }, budget);
  const narrow = enumerateVerdicts({ world, relation: given.relation }, kind, budget);
  if (narrow.hazard !== null)
    return judgeByWalks(given, kind, budget, widen(narrow.hazard, world, given.world));
  // Whether a long circle is seen before the packet's time is over depends on all that hosts learn in it.
  return bound.verdicts.includes("loop") ? judgeByWalks(given, kind, budget, null) : narrow;
}

/** Whether all that graphs allow of a flow meets its demand, and has no circle in it. */
export function isGoodBound(
  world: World,
  { key, demand }: Pick<FlowKind<Demand>, "key" | "demand">,
  { verdicts, exits }: Bound,
): boolean {
  if (verdicts === null || verdicts.includes("loop")) return false;
  if (typeof demand === "string")
    return verdicts.every((verdict) => gradeVerdict(verdict, demand) === "good");
  return key.size === undefined && exits.every(isExit(world, key, demand));
}

/** The last stage of every host comes first: with the first stages it shows what is so before and after. */
function showVerdicts(
  world: World,
  { key, most }: Pick<FlowKind<Demand>, "key"> & { readonly most: number },
  budget: ProofBudget,
): JudgedFlow {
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

/** A hazard of the narrow world with the numbers of the whole one; hosts that had no choice are shown in their first stage. */
function widen(hazard: RawWitness, narrow: World, whole: World): RawWitness {
  const numberOf = (host: number, stage: number): number => {
    const [some, all] = [narrow.hosts[host], whole.hosts[host]];
    const state = some?.stages[stage];
    return some === all || state === undefined ? stage : (all?.stages.indexOf(state) ?? 0);
  };
  const stages = new Map([...hazard.stages].map(([host, stage]) => [host, numberOf(host, stage)]));
  const still = [...narrow.hosts.keys()].filter((host) => narrow.hosts[host]?.stages.length === 1);
  return { ...hazard, stages, shown: new Map([...still.map((host) => [host, 0] as const), ...stages]) };
}

/** A hazard that is known already counts where the first walks find none. */
function judgeByWalks(
  given: Related,
  kind: FlowKind<Demand>,
  budget: ProofBudget,
  known: RawWitness | null,
): JudgedFlow {
  const small = Math.min(SMALL_SUPPORT_WALKS, budget.left);
  const first = enumerateVerdicts(given, kind, { left: small });
  budget.left -= small - first.left;
  if (first.hazard === null && known !== null) return { ...first, hazard: known };
  if (first.isComplete || first.hazard !== null || small < SMALL_SUPPORT_WALKS) return first;
  const isSmall = (kind.key.size ?? kind.key.port ?? kind.key.follows) === undefined;
  const mayArrive = typeof kind.demand === "string" && kind.demand !== "lost";
  if (isSmall && mayArrive && isDeliveredByUnion(given.world, kind.key, budget)) return DELIVERED;
  return enumerateVerdicts(given, kind, budget);
}

/** Visits the outcomes up to the budget; the hazard of the fewest stages among those of the first thousand walks is kept. */
function enumerateVerdicts(
  { world, relation }: Related,
  { key: asked, demand }: FlowKind<Demand>,
  budget: ProofBudget,
): JudgedFlow & { readonly left: number } {
  const verdicts = new Set<Verdict>();
  const limit = budget.left - SMALL_SUPPORT_WALKS;
  let hazard: RawWitness | null = null;
  let unknown: RawWitness | null = null;
  const key = relation === null ? asked : { ...asked, followsFilters: true as const };
  const relate = (outcome: FlowOutcome): FlowOutcome | null => relation?.relate(asked, outcome) ?? null;
  const known = relation === null ? (outcome: FlowOutcome): FlowOutcome => outcome : relate;
  const grade = buildGrade(world, key, demand);
  const isComplete = enumerateFlow(world, key, budget, (walked, walk) => {
    const outcome = known(walked);
    if (outcome === null) return false;
    verdicts.add(outcome.verdict);
    const memories = [...walk.recalled.values()].filter((memory) => memory !== null);
    const graded = isForgiven(demand, memories) ? "good" : grade(outcome);
    if (graded === "good" || (graded === "unknown" && unknown !== null)) return false;
    const stages = new Map(walk.support.map((host) => [host, walk.stageOf[host] ?? 0]));
    const { verdict } = outcome;
    const raw = { key, demand, verdict, stages, memories, isBad: isLike(grade, outcome, known) };
    if (graded === "unknown") unknown = raw;
    else if (hazard === null || sizeOf(raw) < sizeOf(hazard)) hazard = raw;
    return hazard !== null && budget.left < limit;
  });
  return { verdicts, hazard, unknown, isComplete, left: budget.left };
}

/**
 * A circle that only an old entry closes ends with that entry, after seconds. It is held against flows that are to arrive, not against
 * those that nobody is promised: each address that a forwarding host gives up would make one.
 */
function isForgiven(demand: Demand, memories: readonly Recollection[]): boolean {
  return demand === "free" && memories.length > 0;
}

/** What makes a witness hard to read; one without memories is easier to avoid as well. */
function sizeOf({ stages, memories }: RawWitness): number {
  return stages.size + 2 * memories.length;
}

/** The same verdict and the same grade: what a smaller witness has to show as well. */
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
