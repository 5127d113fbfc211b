import { type Host, type HostId, matchLink, type Recollection } from "#model/index.js";
import type { HostChange, PhaseCounterexample, Search } from "../phases/plan.js";
import { offsetsOf } from "../phases/staging.js";
import { type Flush, flushName, flushOperation, withFlushes } from "./flush.js";
import { type SearchProblem, searchPhases } from "./search.js";

/** A change to find phases for, with the strategy's constraints on host order. */
export type FlushingProblem<P, W extends PhaseCounterexample> = Omit<
  SearchProblem<P, W>,
  "given" | "minPhases"
> & {
  readonly turnsOf: (changes: readonly HostChange[]) => Pick<SearchProblem<P, W>, "given" | "minPhases">;
  /** Whether hosts may flush their caches. */
  readonly mayFlush: boolean;
};

/** The search result and its operations, which may include flushes. */
export interface Flushing<P, W extends PhaseCounterexample> {
  readonly search: Search<P, W>;
  readonly changes: readonly HostChange[];
  /** Those flushes, each with its index among the original operations. */
  readonly flushes: readonly Flush[];
}

/** Searches are expensive; each adds the flushes that the previous one's counterexamples suggest. */
const MAX_ROUNDS = 24;
/** Above this count, flushes are not pruned. */
const MAX_PRUNED = 12;

/**
 * Finds phases. If conflicting counterexamples depend on cache entries, adds a flush on those hosts and searches again. A flush changes
 * no state, so it never blocks an order. Flushes that the proof does not need are dropped at the end.
 */
export function searchFlushing<P, W extends PhaseCounterexample>(
  problem: FlushingProblem<P, W>,
): Flushing<P, W> {
  const plain = search(problem, []);
  let found = plain;
  for (let round = 0; problem.mayFlush && found.search.kind === "impossible"; round += 1) {
    const asked = askedBy(problem, found);
    if (asked.length === 0) return plain;
    if (round === MAX_ROUNDS) return { ...plain, search: admitCut(plain.search) };
    found = search(problem, [...found.flushes, ...asked]);
  }
  return found.search.kind === "proved" ? leaveOut(problem, found) : found;
}

function search<P, W extends PhaseCounterexample>(
  problem: FlushingProblem<P, W>,
  flushes: readonly Flush[],
): Flushing<P, W> {
  const changes = withFlushes(problem.hosts, problem.changes, flushes);
  return { changes, flushes, search: searchPhases({ ...problem, ...problem.turnsOf(changes), changes }) };
}

/** For each memory in the contradiction, the next untried flush on its host and on equivalent hosts. */
function askedBy<P, W extends PhaseCounterexample>(
  problem: FlushingProblem<P, W>,
  { search, changes, flushes }: Flushing<P, W>,
): readonly Flush[] {
  if (search.kind !== "impossible") return [];
  const known = new Set(flushes.map(flushName));
  const asked = new Map<string, Flush>();
  for (const counterexample of search.core) {
    for (const memory of counterexample.memories) {
      for (const host of counterexample.alike.get(memory.host) ?? [memory.host]) {
        const next = placesFor(problem, changes, recallOn(problem, memory, host)).find(
          (each) => !known.has(flushName(each)),
        );
        if (next !== undefined) asked.set(flushName(next), next);
      }
    }
  }
  return [...asked.values()];
}

/** The same memory on an equivalent host, whose link may have another name. */
function recallOn<P, W extends PhaseCounterexample>(
  { hosts, changes }: FlushingProblem<P, W>,
  memory: Recollection,
  host: HostId,
): Recollection {
  const stagesOf = (id: HostId): readonly Host[] =>
    changes.find((change) => change.host === id)?.stages ?? hosts.filter((each) => each.id === id);
  const link = matchLink(memory.entry.link, stagesOf(memory.host), stagesOf(host));
  return { ...memory, host, entry: { ...memory.entry, link } };
}

/** Positions among the host's own operations: after all of them, before all of them, and where the memory ends. */
function placesFor<P, W extends PhaseCounterexample>(
  problem: FlushingProblem<P, W>,
  changes: readonly HostChange[],
  memory: Recollection,
): readonly Flush[] {
  const { host } = memory;
  const end = problem.changes.find((change) => change.host === host)?.operations.length ?? 0;
  const flushed = changes.find((change) => change.host === host);
  const last = Math.max(0, memory.until - (offsetsOf(problem).get(host) ?? 0));
  const inside =
    last - (flushed?.helpers ?? []).filter(({ kind, made }) => kind === "flush" && made.from < last).length;
  return [end, 0, Math.min(end, Math.max(0, inside))].map((at) => ({
    host,
    at,
    operation: flushOperation(memory),
  }));
}

function leaveOut<P, W extends PhaseCounterexample>(
  problem: FlushingProblem<P, W>,
  found: Flushing<P, W>,
): Flushing<P, W> {
  if (found.flushes.length > MAX_PRUNED) return found;
  let best = found;
  for (const flush of found.flushes) {
    const fewer = best.flushes.filter((other) => other !== flush);
    const without = search(problem, fewer);
    if (without.search.kind === "proved") best = without;
  }
  return best;
}

function admitCut<P, W extends PhaseCounterexample>(search: Search<P, W>): Search<P, W> {
  if (search.kind !== "impossible") return search;
  return {
    ...search,
    kind: "gave-up",
    why: `no order is safe by itself, and the search stopped after ${MAX_ROUNDS} rounds of cache flushes`,
  };
}
