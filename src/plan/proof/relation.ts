import { memoizedSlot, type Segment, type StagedHost } from "#model/index.js";
import {
  buildChooser,
  buildWorld,
  dependsOnMark,
  describeQuestion,
  type FlowKey,
  type FlowOutcome,
  isOpen,
  type Question,
  sortVerdicts,
  startWalk,
  type Verdict,
  type World,
  walkFlow,
} from "#simulate/dataplane/index.js";

/**
 * The outcomes of flows that meet unknown firewalls. A firewall is a function: the same query gets the same answer. So a flow that
 * works now, and makes no new queries in another state, works there too, whatever the answers are.
 */
export interface Relation {
  /**
   * Resolves an outcome of this flow, walked with `followsFilters`, as far as possible: `delivered` if that follows from the flow
   * working now, `unknown` if it makes a new query. null if firewalls that let the flow work now cannot produce this outcome.
   */
  readonly relate: (key: FlowKey, outcome: FlowOutcome) => FlowOutcome | null;
  /** All possible verdicts of a flow in a world with the same hosts. */
  readonly judge: (world: World, key: FlowKey) => readonly Verdict[];
  /** The indices of the hosts whose firewalls get new queries from the flow in that world. Their rules would have to be read. */
  readonly findUnread: (world: World, key: FlowKey) => readonly number[];
}

/** Compares with the current network; null if no host has a firewall. */
export function buildRelation(hosts: readonly StagedHost[], segments: readonly Segment[]): Relation | null {
  const hasFilter = hosts.some(({ stages }) =>
    stages.some(({ filter, firewall }) => (filter ?? firewall) !== undefined),
  );
  if (!hasFilter) return null;
  const before = hosts.map(toNow);
  const last = lastBuilt(segments).value;
  const isSame = last?.before.length === before.length && last.before.every(isLike(before));
  if (last !== undefined && isSame) return last.relation;
  const relation = compareWith(buildWorld(before, segments));
  lastBuilt(segments).value = { before, relation };
  return relation;
}

/** Caches the last relation per list of segments: every phase of every candidate plan starts from the same network. */
const lastBuilt = memoizedSlot<
  readonly Segment[],
  { readonly before: readonly StagedHost[]; readonly relation: Relation }
>();

function isLike(hosts: readonly StagedHost[]): (host: StagedHost, index: number) => boolean {
  return ({ id, stages }, index) => hosts[index]?.id === id && hosts[index]?.stages[0] === stages[0];
}

function compareWith(now: World): Relation {
  const known = new Map<string, readonly Answered[]>();
  const waysOf = (key: FlowKey): readonly Answered[] => {
    const name = `${key.host} ${key.to} ${key.size} ${key.port?.protocol} ${key.port?.number} ${key.pod} ${key.keptMtus?.from} ${key.keptMtus?.to} ${key.follows?.addresses}`;
    const found = known.get(name) ?? walkAll(now, key).map(answer);
    known.set(name, found);
    return found;
  };
  const relate: Relation["relate"] = (key, outcome) =>
    outcome.questions.length === 0 ? outcome : compare(waysOf(key), outcome);
  return {
    relate,
    judge: (world, key) => {
      const outcomes = walkAll(world, key).flatMap((outcome) => relate(key, outcome) ?? []);
      return sortVerdicts(outcomes.map(({ verdict }) => verdict));
    },
    findUnread: (world, key) => {
      const ways = waysOf(key);
      const asked = walkAll(world, key).flatMap(({ questions }) => describeAll(questions));
      const isNew = ({ text }: Described): boolean => ways.some(({ asked: known }) => !known.has(text));
      return [...new Set(asked.filter(isNew).map(({ question }) => question.host))];
    },
  };
}

/** The first of all its stages. */
function toNow({ id, stages, way }: StagedHost): StagedHost {
  return { id, stages: [way?.left[0] ?? stages[0]].filter((stage) => stage !== undefined) };
}

/** One possible path of a flow, with all its queries and their assumed answers. */
interface Answered {
  readonly isDelivered: boolean;
  readonly asked: ReadonlySet<string>;
  /** What each firewall does with the first packet, before it knows whether it will see a reply. */
  readonly given: ReadonlyMap<string, number>;
}

function walkAll(world: World, key: FlowKey): readonly FlowOutcome[] {
  const outcomes: FlowOutcome[] = [];
  const chooser = buildChooser();
  do outcomes.push(walkFlow(startWalk(world, chooser, false), { ...key, followsFilters: true }));
  while (chooser.advance());
  return outcomes;
}

function answer({ verdict, questions }: FlowOutcome): Answered {
  return {
    isDelivered: verdict === "delivered",
    asked: new Set(describeAll(questions).map(({ text }) => text)),
    given: new Map(questions.map((question) => [describeQuestion(question), answerOf(question)])),
  };
}

interface Described {
  readonly question: Question;
  readonly text: string;
}

/** Rules may test whether both directions of a flow pass the host (`ctstate`), so that is part of each query. */
function describeAll(questions: readonly Question[]): readonly Described[] {
  const passed = new Set(questions.map(({ host, carrying }) => `${host} ${carrying}`));
  return questions.map((question) => {
    const isBothWays = passed.has(`${question.host} request`) && passed.has(`${question.host} reply`);
    return { question, text: `${describeQuestion(question)} ${isBothWays}` };
  });
}

function compare(ways: readonly Answered[], outcome: FlowOutcome): FlowOutcome | null {
  const { given } = answer(outcome);
  const working = ways.filter(({ isDelivered }) => isDelivered);
  const alike = (working.length > 0 ? working : ways).filter((way) => isCompatible(way.given, given));
  const fresh = describeAll(outcome.questions).flatMap(({ question, text }) =>
    alike.every((way) => way.asked.has(text)) ? [] : [question],
  );
  if (working.length === 0) return compareWithLost(outcome, fresh);
  return alike.length === 0 ? null : compareWithWorking(outcome, fresh);
}

/**
 * `fresh`: the queries made here but not in the current network. If every answer of a rule is followed, its other answers are separate
 * outcomes.
 */
function compareWithWorking(outcome: FlowOutcome, fresh: readonly Question[]): FlowOutcome {
  // A flow that routing alone does not deliver is lost, unless firewalls already divert it; then the result is unknown.
  if (outcome.verdict !== "delivered") return isAltered(outcome) ? unknown(outcome) : outcome;
  return fresh.some(isOpen) || outcome.questions.filter(isOpen).some(dependsOnMark)
    ? unknown(outcome)
    : outcome;
}

function compareWithLost(outcome: FlowOutcome, fresh: readonly Question[]): FlowOutcome | null {
  // This also holds with a router's address: a flow being lost now does not prove that the router does not translate it.
  if (outcome.verdict === "delivered") return unknown(outcome);
  if (outcome.questions.some(({ isTranslated }) => isTranslated)) return null;
  if (fresh.length > 0) return unknown(outcome);
  return isAltered(outcome) && outcome.isFiltered ? null : outcome;
}

function isAltered({ questions }: FlowOutcome): boolean {
  return questions.some((question) => answerOf(question) !== 0);
}

/** 0: the packet passes. */
function answerOf({ answer: given, isTranslated }: Question): number {
  return given ?? Number(isTranslated);
}

function unknown(outcome: FlowOutcome): FlowOutcome {
  return { ...outcome, verdict: "unknown" };
}

/** Whether one firewall could have given both sets of answers: no query is answered in two ways. */
function isCompatible(some: ReadonlyMap<string, number>, others: ReadonlyMap<string, number>): boolean {
  return [...others].every(([question, given]) => (some.get(question) ?? given) === given);
}
