import type { Flow, HostId, Requirement, StagedHost } from "#model/index.js";
import {
  buildWorld,
  classesFor,
  classifyHosts,
  describeWay,
  type FleetClasses,
  type FlowKind,
  type HostIndex,
  indexHosts,
  labelClasses,
  sortVerdicts,
} from "#simulate/dataplane/index.js";
import { type RawCounterexample, reduceCounterexample } from "./counterexample.js";
import type { ProofBudget } from "./enumerate.js";
import {
  type EvaluatedFlow,
  evaluateFlowOverStates,
  isGoodOverApproximation,
  type PhaseEvaluator,
} from "./evaluate-flow.js";
import { type Bounds, openBounds } from "./graph/bounds.js";
import type { OverApproximation } from "./graph/over-approximation.js";
import { isShown } from "./host-flows.js";
import type { Crowd, Effort, PhaseProblem, PhaseProof, ProvedFlow } from "./phase.js";
import { foldPhase, type PhaseFlows } from "./phase-flows.js";
import { buildRelation } from "./relation.js";
import { openSample } from "./sample.js";
import { shareResults } from "./share-results.js";
import { buildUnreached } from "./unreached.js";

/**
 * Proves that every requirement holds in every state of the phase, or returns the smallest counterexample. A hazard takes precedence
 * over `unknown`, and `unknown` over giving up: these are three different answers.
 */
export function provePhase(problem: PhaseProblem): PhaseProof {
  const world = indexHosts(problem.hosts);
  const fleet = problem.classes ?? classifyHosts(problem.hosts.map(withPast), problem.segments);
  const classes = labelClasses(fleet, problem.hosts, labelWays(problem));
  const folded = foldPhase(problem, world, classes);
  const budget: ProofBudget = { left: problem.maxWalks };
  const effort = (): Effort => ({
    states: countStates(problem.hosts),
    flows: folded.count,
    classes: new Set(classes.names).size,
    walks: problem.maxWalks - budget.left,
  });
  // If most hosts are equivalent, their few flows cost less than graphs of all hosts.
  const isGraphed = folded.kinds.length >= world.hosts.length;
  const { crowd } = problem;
  const isSampled = crowd?.isLarge === true && (!isGraphed || hasFewStates(problem.hosts, crowd));
  const { hosts, bounds, evaluate } = isSampled
    ? openSample({ ...problem, crowd, classes }, folded)
    : openFleet(problem, classes, isGraphed);
  settle(folded, { world, bounds }, problem.mayOverstate === true);
  const evaluated = evaluateAll(skipUnreached(evaluate, buildUnreached(problem, classes)), folded, budget);
  const sample = isSampled && { sample: new Set(hosts.map(({ id }) => id)) };
  const bad = evaluated.hazard ?? evaluated.unknown;
  if (bad !== null) {
    const alike = alikeBy(problem.hosts, classesFor(classes, bad.key.to));
    const witness = reduceCounterexample({ ...problem, hosts }, bad, alike);
    return { kind: evaluated.hazard === null ? "unknown" : "hazard", witness, ...sample, effort: effort() };
  }
  if (evaluated.unfinished !== null)
    return { kind: "gave-up", flow: evaluated.unfinished.flow, effort: effort() };
  const { flows } = evaluated;
  const { placeOf } = folded;
  const lookup = (flow: Flow): ProvedFlow | null => flows[placeOf(flow)] ?? null;
  return { kind: "proved", flows, ...sample, placeOf, lookup, effort: effort() };
}

/** Hosts are equivalent only if their past stages are too, because other hosts remember those. */
function withPast(host: StagedHost): StagedHost {
  return host.way === undefined ? host : { id: host.id, stages: [...host.way.left, ...host.stages] };
}

/**
 * They must also have passed those stages in the same phases and flush the same entries, so that swapping them also swaps what is
 * cached.
 */
function labelWays({ hosts, labels }: PhaseProblem): PhaseProblem["labels"] {
  return new Map(hosts.map((host) => [host.id, `${labels.get(host.id) ?? ""} ${describeWay(host)}`]));
}

const FEW_HOSTS = 8;
const FEW_STATES = 1024;

/** Whether each flow depends on so few hosts and states that graphs would save nothing. */
function hasFewStates(hosts: readonly StagedHost[], { bystanders }: Crowd): boolean {
  const others = hosts.filter((_, host) => !bystanders.has(host));
  const ofEnd = Math.max(1, ...[...bystanders].map((host) => hosts[host]?.stages.length ?? 1));
  return others.length <= FEW_HOSTS && Number(countStates(others)) * ofEnd ** 2 <= FEW_STATES;
}

function openFleet(problem: PhaseProblem, classes: FleetClasses, isGraphed: boolean): PhaseEvaluator {
  const { hosts, segments, crowd } = problem;
  const world = buildWorld(hosts, segments, null, problem.work);
  const given = { ...problem, world, relation: buildRelation(hosts, segments) };
  const isShared = crowd?.isLarge === false && hosts.length - crowd.bystanders.size <= FEW_HOSTS;
  return {
    hosts,
    bounds: isGraphed ? openBounds({ world, hosts }, segments) : null,
    evaluate: isShared
      ? shareResults({ ...problem, crowd, classes }, () => given)
      : (kind, budget) => evaluateFlowOverStates(given, kind, budget),
  };
}

function skipUnreached(
  evaluate: PhaseEvaluator["evaluate"],
  verdictsOf: ReturnType<typeof buildUnreached>,
): PhaseEvaluator["evaluate"] {
  return (kind, budget) => {
    const verdicts = verdictsOf(kind);
    return verdicts === null
      ? evaluate(kind, budget)
      : { verdicts: new Set(verdicts), hazard: null, unknown: null, isComplete: true };
  };
}

interface Evaluated {
  readonly flows: readonly ProvedFlow[];
  readonly hazard: RawCounterexample | null;
  readonly unknown: RawCounterexample | null;
  readonly unfinished: FlowKind<Requirement> | null;
}

/**
 * Walks the flows that their over-approximations do not settle, in order of kind; then the flows to hosts that no single address
 * settles.
 */
function evaluateAll(
  inStates: PhaseEvaluator["evaluate"],
  folded: PhaseFlows,
  budget: ProofBudget,
): Evaluated {
  const { kinds, watch, proved, open, toHosts } = folded;
  let unknown: RawCounterexample | null = null;
  let unfinished: FlowKind<Requirement> | null = null;
  const flows = [...proved];
  const evaluate = (kind: FlowKind<Requirement>, bound: OverApproximation | null): EvaluatedFlow => {
    const { flow, key, demand, count } = kind;
    const evaluated = inStates({ flow, key, demand, count, bound }, budget);
    unknown ??= evaluated.unknown;
    if (!evaluated.isComplete) unfinished ??= kind;
    return evaluated;
  };
  for (const place of [...open].sort((a, b) => a - b)) {
    const kind = kinds[place];
    if (kind === undefined) continue;
    const { hazard, verdicts, losesOnlyInGaps } = evaluate(kind, watch.at(place));
    if (hazard !== null) return { flows, hazard, unknown, unfinished };
    flows[place] = {
      flow: kind.flow,
      verdicts: sortVerdicts(verdicts),
      count: kind.count,
      ...(losesOnlyInGaps && { losesOnlyInGaps }),
    };
  }
  for (const kind of toHosts) {
    const hazard = isShown(kind, flows) ? null : evaluate(kind, null).hazard;
    if (hazard !== null) return { flows, hazard, unknown, unfinished };
  }
  return { flows, hazard: null, unknown, unfinished };
}

/** An over-approximation with a single verdict that meets the requirement fully proves a flow. */
function settle(
  { kinds, watch, proved, open }: PhaseFlows,
  { world, bounds }: { readonly world: HostIndex; readonly bounds: Bounds | null },
  mayOverstate: boolean,
): void {
  for (const place of watch.update(bounds)) {
    const [kind, overApproximation] = [kinds[place], watch.at(place)];
    const isEnough = mayOverstate || overApproximation?.verdicts?.length === 1;
    if (
      kind !== undefined &&
      overApproximation?.verdicts != null &&
      isEnough &&
      isGoodOverApproximation(world, kind, overApproximation)
    ) {
      proved[place] = { flow: kind.flow, verdicts: overApproximation.verdicts, count: kind.count };
      open.delete(place);
    } else open.add(place);
  }
}

/** The number of ways to pick a stage for each host, in decimal. */
export function countStates(hosts: readonly StagedHost[]): string {
  return hosts.reduce((product, host) => product * BigInt(host.stages.length), 1n).toString();
}

function alikeBy(
  hosts: readonly StagedHost[],
  classes: readonly string[],
): (host: HostId) => readonly HostId[] {
  const members = new Map<string, HostId[]>();
  const own = new Map<HostId, HostId[]>();
  hosts.forEach(({ id }, index) => {
    const name = classes[index] ?? "";
    const alike = members.get(name) ?? [];
    members.set(name, alike);
    alike.push(id);
    own.set(id, alike);
  });
  return (id) => own.get(id) ?? [];
}
