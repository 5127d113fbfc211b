import { type BaseChain, type FilterChain, type FilterTable, memoized } from "#model/index.js";
import { buildChooser, type Chooser } from "../walk/chooser.js";
import type { Held, Inspection, PacketMarks, Station } from "../walk/held.js";
import { applyRule, type Binding, type Ruling } from "./apply-rule.js";
import { findCandidates } from "./candidates.js";

/** A base chain with its table. */
export interface Base {
  readonly table: FilterTable;
  readonly chain: BaseChain;
}

/** A rule, and the one that led to its chain. */
export interface RulePlace {
  readonly chain: FilterChain;
  readonly index: number;
  readonly from: RulePlace | null;
}

/** One way in which a base chain ends. */
export interface ChainOutcome {
  readonly ending:
    | { readonly kind: "accept" | "drop" | "reject" }
    | Binding
    | Extract<Ruling, { readonly kind: "unknown" }>;
  readonly marks: PacketMarks;
  /** null if the policy decided. */
  readonly place: RulePlace | null;
  readonly hasFailedReversePath: boolean;
}

/** The distinct outcomes that a base chain may have for a packet. */
export interface Outcomes {
  readonly fates: readonly ChainOutcome[];
  /** A rule that is not understood and decides between the outcomes; null if only chance decides. */
  readonly doubt: { readonly place: RulePlace; readonly what: string } | null;
}

/**
 * Follows a packet through a base chain, taking both branches of any rule that is not understood. If both end alike, that rule does not
 * matter.
 */
export function evaluateChain(
  held: Held,
  station: Station,
  base: Base,
): Outcomes & { readonly rulesTried: number } {
  const chooser = buildChooser();
  const marks = {
    mark: held.mark,
    connectionMark: held.connection?.mark ?? 0,
    tracked: held.tracked,
    writtenSets: held.writtenSets,
  };
  const search: Search = {
    held,
    station,
    base,
    chooser,
    marks,
    choose: chooser.choose,
    unclear: "",
    hasGuessed: false,
    hasFailedReversePath: false,
    forks: null,
    steps: 0,
    rulesTried: 0,
    depth: 0,
  };
  const chain = base.table.chain(base.chain.name);
  const { fates, doubt } = follow(search, chain && enter(search, chain, null, null));
  return { fates, doubt, rulesTried: search.rulesTried };
}

interface Search extends Inspection {
  readonly base: Base;
  readonly chooser: Chooser;
  /** The outcomes of each fork, so that branches that rejoin are followed once. */
  forks: Map<string, Outcomes> | null;
  steps: number;
  rulesTried: number;
  /** The nesting depth of forks. */
  depth: number;
}

/** A packet's position in a chain, and where it continues when the chain ends. */
interface Cursor {
  readonly chain: FilterChain;
  readonly candidates: readonly number[];
  readonly next: number;
  readonly from: RulePlace | null;
  readonly back: Cursor | null;
}

/**
 * Limits on the chains that one packet may enter or leave, on forks per path, and on forks in total. Beyond them the outcome is
 * unknown. The kernel rejects loops, but a file may contain them.
 */
const MAX_STEPS = 100_000;
const MAX_DEPTH = 1000;
const MAX_FORKS = 10_000;
/** The outcome of a packet that exceeds such a limit. */
export const TOO_MANY: ChainOutcome["ending"] = {
  kind: "unknown",
  what: "the rules have too many branches to simulate",
};

function enter({ held }: Search, chain: FilterChain, from: RulePlace | null, back: Cursor | null): Cursor {
  return { chain, candidates: findCandidates(chain.rules, held.tuple), next: 0, from, back };
}

function follow(search: Search, start: Cursor | Outcomes | null): Outcomes {
  let at = start;
  while (at !== null && !("fates" in at))
    at = search.steps++ < MAX_STEPS ? scan(search, at) : end(search, TOO_MANY, at.from);
  return at ?? end(search, { kind: search.base.chain.policy }, null);
}

/** Up to the first rule that ends the chain, leaves it or forks. */
function scan(
  search: Search,
  { chain, candidates, next: first, from, back }: Cursor,
): Cursor | Outcomes | null {
  for (let next = first; next < candidates.length;) {
    const index = candidates[next++] ?? 0;
    const rule = chain.rules[index];
    const { marks } = search;
    if (rule === undefined) continue;
    search.hasGuessed = false;
    search.rulesTried += 1;
    const ruling = applyRule(search, rule);
    const isFork = search.chooser.advance();
    if (ruling.kind === "continue" && !isFork) continue;
    const here = { place: { chain, index, from }, after: { chain, candidates, next, from, back } };
    if (!isFork) return obey(search, ruling, here);
    const branches = [{ ruling, marks: search.marks }];
    do {
      search.marks = marks;
      branches.push({ ruling: applyRule(search, rule), marks: search.marks });
    } while (search.chooser.advance());
    return fork(search, branches, here, `${nameOf(here.after)} ${JSON.stringify(marks)}`);
  }
  return back;
}

interface Here {
  readonly place: RulePlace;
  readonly after: Cursor;
}

function obey(search: Search, ruling: Ruling, { place, after }: Here): Cursor | Outcomes | null {
  switch (ruling.kind) {
    case "continue":
      return after;
    case "return":
      return after.back;
    case "jump":
    case "goto": {
      const chain = search.base.table.chain(ruling.chain);
      if (chain === null)
        return end(
          search,
          { kind: "unknown", what: `the target \`${ruling.chain}\` is not modelled` },
          place,
        );
      const back = ruling.kind === "jump" ? after : after.back;
      return chain.rules.length === 0 ? back : enter(search, chain, place, back);
    }
    case "translate":
    case "unknown":
      return end(search, ruling, place);
    default:
      return end(search, { kind: ruling.kind }, place);
  }
}

function fork(
  search: Search,
  branches: readonly { readonly ruling: Ruling; readonly marks: PacketMarks }[],
  here: Here,
  name: string,
): Outcomes {
  search.forks ??= new Map();
  const known = search.forks.get(name);
  if (known !== undefined) return known;
  if (search.depth >= MAX_DEPTH || search.forks.size >= MAX_FORKS) return end(search, TOO_MANY, here.place);
  const own = search.hasGuessed ? { place: here.place, what: search.unclear } : null;
  const results: Outcomes[] = [];
  search.depth += 1;
  for (const { ruling, marks } of branches) {
    search.marks = marks;
    results.push(follow(search, obey(search, ruling, here)));
  }
  search.depth -= 1;
  const joined = join(results, own);
  search.forks.set(name, joined);
  return joined;
}

function join(results: readonly Outcomes[], own: Outcomes["doubt"]): Outcomes {
  const distinct = new Map<string, ChainOutcome>();
  for (const outcome of results.flatMap(({ fates }) => fates)) {
    const key = keyOf(outcome);
    if (!distinct.has(key)) distinct.set(key, outcome);
  }
  const matters = results.some(({ fates }) => fates.length < distinct.size);
  const doubt = (matters ? own : null) ?? results.find((result) => result.doubt !== null)?.doubt ?? null;
  return { fates: [...distinct.values()].sort((a, b) => Number(isDropped(a)) - Number(isDropped(b))), doubt };
}

/** Whether the packet ends there. */
export function isDropped({ ending }: ChainOutcome): boolean {
  return ending.kind === "drop" || ending.kind === "reject";
}

const keyOf = memoized((outcome: ChainOutcome): string =>
  isDropped(outcome) ? "drop" : JSON.stringify([outcome.ending, outcome.marks]),
);

function nameOf(cursor: Cursor): string {
  let name = "";
  for (let at: Cursor | null = cursor; at !== null; at = at.back) name += `${at.chain.name} ${at.next} `;
  return name;
}

function end(
  { marks, hasFailedReversePath }: Search,
  ending: ChainOutcome["ending"],
  place: RulePlace | null,
): Outcomes {
  return { fates: [{ ending, marks, place, hasFailedReversePath }], doubt: null };
}
