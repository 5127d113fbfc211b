import { findWayBetween } from "#model/difference/index.js";
import type { Host, HostId, Segment, WorkMeter } from "#model/index.js";
import { type Family, IPV4, IPV6 } from "#model/ip/index.js";
import {
  type Counterexample,
  countStates,
  findConditions,
  foreseeHazards,
  type PhaseProblem,
  type PhaseProof,
  provePhase,
} from "#plan/proof/index.js";
import type { Foresee, PhaseAnswer, PhaseQuestion, Prove, WalkedCounterexample } from "#plan/search/index.js";
import { renderSteps } from "#plan/steps/index.js";
import { alikeInPhase } from "./alike-hosts.js";
import { buildRenumber, buildUnjoin, inAllStages, questionIn } from "./family-question.js";
import { foreseeMoves } from "./foresee-moves.js";
import { findIdleHosts } from "./independent/idle-hosts.js";
import { joinStages } from "./independent/join-stages.js";
import { findMetStages } from "./independent/met-stages.js";
import { findHostFlows, listFollowed } from "./moving-hosts.js";
import type { RatedChange } from "./rate-flows.js";
import { familiesOf } from "./rate-measured.js";

/** A phase that was proved. The flows are those of IPv4, and the effort is that of both families. */
export interface ProvedPhaseProof extends Extract<PhaseProof, { readonly kind: "proved" }> {
  readonly ipv6?: ProvedPhaseProof;
}

/** A counterexample, with the conditions under which it also holds in other phases of the change. */
export interface PlanCounterexample extends Counterexample, Pick<WalkedCounterexample, "failsIn"> {
  readonly conditions: readonly HostId[];
  readonly stages: readonly CounterexampleStage[];
  /** A state of the whole fleet in which the counterexample holds. */
  readonly state: () => CounterexampleState;
}

/** A host in a stage. `last` is the command that led there, if the stages are those of the whole change. */
interface CounterexampleStage {
  readonly host: HostId;
  readonly stage: number;
  readonly last?: string | null;
}

/** Every host in a stage in which the counterexample holds, with its earlier stages in order. */
export interface CounterexampleState {
  readonly histories: ReadonlyMap<HostId, readonly Host[]>;
  readonly segments: readonly Segment[];
}

/** Limits a search by its work, not by the clock, so that every machine gives the same answer. */
export interface WorkBudget extends WorkMeter {
  /** The rest remains for other strategies. */
  readonly perPhase: number;
  /** How many packets its proofs have simulated. */
  walks: number;
}

/** src/plan/proof/README.md states these numbers. */
export function newWorkBudget(): WorkBudget {
  return { perPhase: 10_000_000, left: 30_000_000, walks: 0 };
}

/** What the proof needs of a rated change, and whether its verdicts will be read. */
type Proving = RatedChange & Pick<PhaseProblem, "mayOverstate">;

/** The proof in the form in which `plan` asks for it. */
export function buildProve(
  rated: Proving,
  budget = newWorkBudget(),
): Prove<ProvedPhaseProof, PlanCounterexample> {
  const ipv6 = rated.ipv6 && { ...rated.ipv6, mayOverstate: rated.mayOverstate === true };
  return (question) => {
    const six = ipv6 && answer(question, IPV6, ipv6, budget);
    if (six?.kind === "hazard") return six;
    const four = answer(question, IPV4, rated, budget);
    if (four.kind !== "proved" || six === undefined) return four;
    if (six.kind !== "proved") return six;
    const [one, other] = [four.proof.effort, six.proof.effort];
    const effort = {
      states: countStates(question.hosts),
      flows: one.flows + other.flows,
      classes: Math.max(one.classes, other.classes),
      walks: one.walks + other.walks,
    };
    return { kind: "proved", proof: { ...four.proof, ipv6: six.proof, effort } };
  };
}

/** Finds a state of a phase that breaks packets which are no flow of the proof; null if there is none. */
export type PhaseGuard = (
  question: PhaseQuestion,
) => Pick<PlanCounterexample, "stages" | "conditions" | "flow" | "verdict" | "path" | "failsIn"> | null;

/** A proof that also accepts no phase in which the guard finds something. */
export function withGuard(
  prove: ReturnType<typeof buildProve>,
  guard: PhaseGuard | undefined,
): ReturnType<typeof buildProve> {
  return (question) => {
    const answered = prove(question);
    const found = answered.kind === "proved" ? guard?.(question) : null;
    if (!found) return answered;
    const own: Counterexample = {
      ...found,
      demand: "delivered",
      memories: [],
      back: [],
      hops: [],
      alike: new Map(),
    };
    const state = (): CounterexampleState => ({
      histories: historiesOf(question, own),
      segments: question.segments,
    });
    return { kind: "hazard", witness: { ...own, conditions: found.conditions, state } };
  };
}

/** The same for IPv6 alone, given its own rating. */
export function buildProveIpv6(
  rated: Proving,
  budget: WorkBudget,
): Prove<ProvedPhaseProof, PlanCounterexample> {
  return (question) => answer(question, IPV6, rated, budget);
}

/** Predicts a change's hazards from the graphs, if so few hosts are equivalent that the proof builds graphs anyway. */
export function buildForesee(rated: RatedChange, work = newWorkBudget()): Foresee {
  return (asked) =>
    familiesOf(rated).flatMap(([family, own]) => {
      const { kinds, alike } = own;
      if (kinds.length < alike.staged.length) return [];
      const question = questionIn({ ...asked, hosts: [], moving: new Set() }, family);
      const { whole, segments, demandOf } = question;
      const renumber = buildRenumber(asked.whole, family);
      const joined = joinStages({ hosts: whole, whole, segments }, () => listFollowed(own));
      const unjoin = buildUnjoin(joined);
      const foreseen = [
        ...foreseeHazards({ hosts: joined.whole, segments, kinds, demandOf, work }).map((ranges) =>
          ranges.map(unjoin),
        ),
        ...foreseeMoves(own, question),
      ];
      return foreseen.map((ranges) => ranges.map(renumber));
    });
}

const OUT_OF_WORK = "the proof reached its limit of work";

function answer(
  asked: PhaseQuestion,
  family: Family,
  rated: Proving,
  budget: WorkBudget,
): PhaseAnswer<ProvedPhaseProof, PlanCounterexample> {
  const question = questionIn(asked, family);
  const joined = joinStages(question, () => listFollowed(rated));
  const { hosts, segments, demandOf, moving, whole } = { ...question, ...joined };
  const { outside, isSized, connectionsOf, clusterFlows, alike, mayOverstate = false } = rated;
  const inPhase = alikeInPhase(alike, question, joined.joinings);
  // Classes that the proof finds itself do not know what the requirements tell apart.
  const classOf = (host: number): string => (inPhase.classes ? "" : (alike.classes.names[host] ?? ""));
  const moved = new Map(
    alike.staged.map(({ id }, at) => [id, `${classOf(at)} ${moving.has(id) ? "moves" : "stays"}`]),
  );
  if (budget.left <= 0) return { kind: "gave-up", why: OUT_OF_WORK };
  const allowed = Math.min(budget.perPhase, budget.left);
  const work = { left: allowed };
  // A large crowd has too few flows to repay the search for idle hosts.
  const idleFor = alike.crowd?.isLarge ? undefined : findIdleHosts(question, () => listFollowed(rated));
  const proof = provePhase({
    hosts,
    segments,
    demandOf,
    outside,
    isSized,
    connectionsOf,
    clusterFlows,
    mayOverstate,
    mayPause: (flow) =>
      rated.rate(flow).stated !== "delivered" || rated.invariantOf(flow)?.allowsGap === true,
    labels: moved,
    stagesFor: findMetStages(hosts, idleFor),
    ...(rated.moves.byOldIp.size === 0 ? {} : { hostFlowsOf: (flow) => findHostFlows(rated, flow) }),
    ...inPhase,
    start: rated.start,
    maxWalks: allowed,
    work,
  });
  budget.left -= allowed - work.left;
  budget.walks += proof.effort.walks;
  const inChange = (own: Counterexample, conditions: readonly HostId[]): PlanCounterexample => {
    const found = hosts === asked.hosts ? own : inAllStages(own, asked.hosts, family, joined);
    return {
      ...found,
      conditions,
      state: () => ({ histories: historiesOf(asked, found), segments: asked.segments }),
    };
  };
  switch (proof.kind) {
    case "proved":
      return {
        kind: "proved",
        proof: { ...proof, effort: { ...proof.effort, states: countStates(question.hosts) } },
      };
    case "hazard":
      return {
        kind: "hazard",
        witness: inChange(proof.witness, findConditions({ ...proof, phase: hosts, whole, segments })),
      };
    case "unknown":
      return { kind: "unknown", witness: inChange(proof.witness, []) };
    case "gave-up":
      return { kind: "gave-up", why: OUT_OF_WORK };
  }
}

/** Renumbers the counterexample's stages, and those of the hosts that it depends on, relative to the whole change. */
export function inWholeChange(counterexample: PlanCounterexample): PlanCounterexample {
  const { histories } = counterexample.state();
  const named = new Set([...counterexample.stages.map(({ host }) => host), ...counterexample.conditions]);
  const stages = [...named].map((host) => {
    const history = histories.get(host) ?? [];
    return { host, stage: Math.max(0, history.length - 1), last: lastCommand(history) };
  });
  return { ...counterexample, stages };
}

/** The last command in a host's history, or null if the host has not started. */
function lastCommand(history: readonly Host[]): string | null {
  const [previous, last] = history.slice(-2);
  if (previous === undefined || last === undefined) return null;
  const step = findWayBetween(previous, last);
  return step.kind === "found" ? (renderSteps(previous, step.operations).at(-1) ?? null) : null;
}

/** Hosts that the counterexample does not name are in their state at the start of the phase. */
function historiesOf(
  { hosts, whole }: Pick<PhaseQuestion, "hosts" | "whole">,
  counterexample: Counterexample,
): ReadonlyMap<HostId, readonly Host[]> {
  const named = new Map(counterexample.stages.map(({ host, stage }) => [host, stage]));
  return new Map(
    hosts.map(({ id, stages, way }, index) => {
      const all = [...(whole[index]?.way?.left ?? []), ...(whole[index]?.stages ?? stages)];
      const first = way?.left.length ?? 0;
      return [id, all.slice(0, first + (named.get(id) ?? 0) + 1)];
    }),
  );
}
