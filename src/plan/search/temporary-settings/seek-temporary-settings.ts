import { addTo, cached, groupBy, grouped, type HostId, type Snapshot, snapshotIn } from "#model/index.js";
import type { Family } from "#model/ip/index.js";
import type { HostChange, Search } from "../phases/plan.js";
import type { TemporaryKind, TemporaryProposal } from "../phases/temporary-setting.js";
import { type DeadEnd, findDeadEnd, passes } from "./dead-ends.js";
import { changesBuilder, draftName, PLAIN_DRAFT, type TemporaryDraft } from "./draft.js";
import { fix, type Repair } from "./fix.js";
import { describeCommands } from "./reorder.js";
import { survey, type TemporarySurroundings } from "./surroundings.js";
import type {
  TemporaryEffort,
  TemporaryEvaluator,
  TemporarySearch,
  WalkedCounterexample,
} from "./temporary-setting-search.js";

/** A change with no safe order, and how to search for and evaluate alternatives. */
export interface SeekProblem<P, W extends WalkedCounterexample> {
  readonly before: Snapshot;
  readonly changes: readonly HostChange[];
  /** Gives the operations of each host the order that the strategy needs. */
  readonly arrange: (changes: readonly HostChange[]) => readonly HostChange[];
  /** Why there is no order. */
  readonly core: readonly W[];
  readonly helpers: TemporarySearch<P, W>;
  readonly search: (changes: readonly HostChange[], evaluator: TemporaryEvaluator<P, W>) => Search<P, W>;
}

/** The result of the search. */
export interface Sought<P, W extends WalkedCounterexample> {
  /** A proved search, or null. */
  readonly search: Extract<Search<P, W>, { readonly kind: "proved" }> | null;
  readonly effort: TemporaryEffort;
}

/** The maximum number of whole changes to evaluate. No limit depends on the size of the fleet, or the verdict would too. */
const MAX_SETS = 40;
/** The maximum number of phase proposals across all of them. */
const MAX_PROPOSALS = 160;
/** The maximum number of walks in counterexample states. */
const MAX_WALKS = 1_500;
/** How many temporary settings may be needed together to change one flow's outcome: forward and return path. */
const MAX_DEPTH = 2;
/** How many counterexamples of one contradiction are used, smallest first. */
const MAX_ASKED = 6;
/** With more classes or hosts than this, what the proof does not need is dropped only for all of them together. */
const MAX_SINGLES = 16;
/** Two hosts are mostly the ends of one link, and may need opposite fixes. More hosts than that are treated alike. */
const MAX_APART = 2;

/**
 * Searches for a change that can be ordered, first by reordering a host's own operations, then also with temporary settings. Fixes are
 * proposed for one of the conflicting counterexamples; each result is evaluated as a whole, and its own counterexamples are handled in
 * turn.
 */
export function seekTemporarySettings<P, W extends WalkedCounterexample>(
  problem: SeekProblem<P, W>,
): Sought<P, W> {
  const { helpers } = problem;
  const seeker = startSeeking(problem);
  const passes: readonly (readonly TemporaryKind[] | null)[] =
    helpers.kinds.length === 0 ? [null] : [null, helpers.kinds];
  for (const kinds of passes) {
    const found = seek(seeker, { ...seeker.mending, kinds });
    if (found !== null) return conclude(seeker, found);
  }
  return { search: null, effort: effortOf(seeker) };
}

function startSeeking<P, W extends WalkedCounterexample>(problem: SeekProblem<P, W>): Seeker<P, W> {
  const { before, changes, helpers, arrange } = problem;
  const alike = alikeBy(before, helpers.classOf);
  const commands = new Map(changes.map((change) => [change.host, describeCommands(change)]));
  const runAlike = alikeBy(before, (host) => commands.get(host) ?? helpers.classOf(host));
  const surveys = new Map<Family, TemporarySurroundings>();
  const build = changesBuilder(before, helpers.after, changes);
  return {
    problem,
    known: new Set([draftName(PLAIN_DRAFT)]),
    deadEnds: new Map(),
    counts: { sets: 0, proposals: 0, isCut: false },
    mending: {
      build: (draft) => {
        const built = build(draft);
        return built && arrange(built);
      },
      askFlow: helpers.askFlow,
      segments: before.segments,
      around: (family) =>
        cached(surveys, family, () =>
          survey(snapshotIn(before, family), snapshotIn(helpers.after, family), alike),
        ),
      likeHosts: (host, scope) => {
        if (scope === "commands" && runAlike(host).length > MAX_APART) return runAlike(host);
        return scope === "host" && alike(host).length <= MAX_APART ? [host] : alike(host);
      },
      budget: { left: MAX_WALKS },
    },
  };
}

interface Seeker<P, W extends WalkedCounterexample> {
  readonly problem: SeekProblem<P, W>;
  readonly known: Set<string>;
  /** What the drafts so far have shown, by the names of their temporary settings. */
  readonly deadEnds: Map<string, DeadEnd[]>;
  readonly counts: { sets: number; proposals: number; isCut: boolean };
  readonly mending: Omit<Repair, "kinds">;
}

/** A draft that cannot be ordered, with the reason. */
interface Node<W> {
  readonly draft: TemporaryDraft;
  readonly changes: readonly HostChange[];
  readonly core: readonly W[];
  /** How many additions have been tried together. */
  depth: number;
}

interface Found<P, W extends WalkedCounterexample> {
  readonly draft: TemporaryDraft;
  readonly search: NonNullable<Sought<P, W>["search"]>;
}

interface Evaluated<P, W extends WalkedCounterexample> {
  readonly changes: readonly HostChange[];
  readonly search: Search<P, W>;
}

/** Breadth first, and additions in pairs only when single ones have all been tried. */
function seek<P, W extends WalkedCounterexample>(seeker: Seeker<P, W>, repair: Repair): Found<P, W> | null {
  const { changes, core } = seeker.problem;
  const nodes: Node<W>[] = [{ draft: PLAIN_DRAFT, changes, core, depth: 0 }];
  for (const node of nodes) noteDeadEnd(seeker, node);
  for (let depth = 1; depth <= MAX_DEPTH; depth += 1) {
    for (const node of nodes) {
      for (; node.depth < depth; node.depth += 1) {
        const found = expand(seeker, repair, node, nodes);
        if (found !== null) return found;
      }
    }
  }
  return null;
}

function expand<P, W extends WalkedCounterexample>(
  seeker: Seeker<P, W>,
  repair: Repair,
  node: Node<W>,
  nodes: Node<W>[],
): Found<P, W> | null {
  for (const draft of rankFixes(repair, node)) {
    const evaluated = evaluateDraft(seeker, draft, node);
    if (evaluated === null) continue;
    const { search, changes } = evaluated;
    if (search.kind === "proved") return { draft, search };
    if (search.kind === "gave-up") seeker.counts.isCut = true;
    if (search.kind !== "impossible") continue;
    const next = { draft, changes, core: search.core, depth: 0 };
    noteDeadEnd(seeker, next);
    nodes.push(next);
  }
  if (repair.budget.left <= 0) seeker.counts.isCut = true;
  return null;
}

function noteDeadEnd<P, W extends WalkedCounterexample>({ deadEnds }: Seeker<P, W>, node: Node<W>): void {
  const deadEnd = findDeadEnd(node.changes, node.core);
  if (deadEnd !== null) addTo(deadEnds, settingsName(node.draft), deadEnd);
}

function settingsName({ helpers }: TemporaryDraft): string {
  return draftName({ ...PLAIN_DRAFT, helpers });
}

/** Ranks by the number of conflicting counterexamples fixed, then by the mildest kind. */
function rankFixes<W extends WalkedCounterexample>(repair: Repair, node: Node<W>): readonly TemporaryDraft[] {
  const fixes = new Map<string, { readonly draft: TemporaryDraft; times: number }>();
  for (const witness of node.core.slice(0, MAX_ASKED)) {
    for (const draft of fix(repair, { ...node, witness }, node.depth + 1)) {
      cached(fixes, draftName(draft), () => ({ draft, times: 0 })).times += 1;
    }
  }
  return [...fixes.values()].sort((a, b) => b.times - a.times).map(({ draft }) => draft);
}

/** null if the draft was already seen, the kernel refuses it, it leads into a dead end, or the limit is reached. */
function evaluateDraft<P, W extends WalkedCounterexample>(
  seeker: Seeker<P, W>,
  draft: TemporaryDraft,
  from: Node<W>,
): Evaluated<P, W> | null {
  const name = draftName(draft);
  if (seeker.known.has(name)) return null;
  if (seeker.counts.sets >= MAX_SETS || seeker.counts.proposals >= MAX_PROPOSALS) {
    seeker.counts.isCut = true;
    return null;
  }
  seeker.known.add(name);
  const changes = seeker.mending.build(draft);
  if (changes === null) return null;
  const isEntered = (deadEnd: DeadEnd): boolean => passes(changes, deadEnd) && !passes(from.changes, deadEnd);
  if (seeker.deadEnds.get(settingsName(draft))?.some(isEntered)) return null;
  seeker.counts.sets += 1;
  const { search, helpers } = seeker.problem;
  const evaluated = { changes, search: search(changes, helpers.judge(changes)) };
  seeker.counts.proposals += evaluated.search.attempts;
  return evaluated;
}

/** Drops what the proof does not need: orders class by class; temporary settings for all hosts, for each class, then for each host. */
function conclude<P, W extends WalkedCounterexample>(seeker: Seeker<P, W>, found: Found<P, W>): Sought<P, W> {
  const { draft } = found;
  let [least, best] = [draft, found.search];
  const tried = new Set([draftName(draft), draftName(PLAIN_DRAFT)]);
  const leaveOut = (smaller: TemporaryDraft): void => {
    if (tried.has(draftName(smaller))) return;
    tried.add(draftName(smaller));
    const changes = seeker.mending.build(smaller);
    if (changes === null) return;
    const { search, helpers } = seeker.problem;
    const again = search(changes, helpers.judge(changes));
    if (again.kind === "proved") [least, best] = [smaller, again];
  };
  const { classOf } = seeker.problem.helpers;
  const classes = grouped(draft.orders.keys(), classOf);
  for (const hosts of classes.length > MAX_SINGLES ? [] : classes)
    leaveOut({ ...least, orders: new Map([...least.orders].filter(([host]) => !hosts.includes(host))) });
  const shapeOf = ({ kind, shape }: TemporaryProposal): string => `${kind} ${shape}`;
  const ownerOf = [(): string => "", classOf, (host: HostId): string => host];
  for (const nameOwner of ownerOf) {
    const groups = grouped(least.helpers, (each) => `${shapeOf(each)} ${nameOwner(each.host)}`);
    for (const group of groups.length > MAX_SINGLES ? [] : groups)
      leaveOut({ ...least, helpers: least.helpers.filter((each) => !group.includes(each)) });
  }
  return { search: best, effort: effortOf(seeker) };
}

function effortOf<P, W extends WalkedCounterexample>({
  problem,
  mending,
  counts,
}: Seeker<P, W>): TemporaryEffort {
  return {
    kinds: problem.helpers.kinds,
    sets: counts.sets,
    proposals: MAX_WALKS - mending.budget.left,
    isCut: counts.isCut,
  };
}

function alikeBy(before: Snapshot, classOf: (host: HostId) => string): (host: HostId) => readonly HostId[] {
  const groups = groupBy(before.hosts.keys(), classOf);
  return (host) => groups.get(classOf(host)) ?? [host];
}
