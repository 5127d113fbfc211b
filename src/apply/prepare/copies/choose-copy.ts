import { controllersIn, type JournalEntry } from "#apply/engine/index.js";
import type { HostId } from "#model/index.js";
import { type CopyLine, parseLines } from "./lines.js";
import { digestOfBase } from "./withhold.js";

/** A run in the form that hosts keep. */
export interface SharedRun {
  readonly base: CopyLine<"base">;
  readonly chain: readonly JournalEntry[];
}

/** The run as the state directory has it. */
export interface CachedRun extends SharedRun {
  /** It began here, so no host can replace its base. */
  readonly isOwn: boolean;
  /** Its last entries were written here. */
  readonly isWrittenHere: boolean;
}

/** The version of a run that most hosts agree with. */
export interface ChosenRun extends SharedRun {
  /** The hosts that it may command. */
  readonly agreeing: readonly HostId[];
  /** See `agrees`. */
  readonly settledTurn: number;
}

type Head = CopyLine<"head">;

/**
 * Joins the hosts' copies of a run, and trusts no single one. Among versions with as much support, that of the later controller wins, and
 * then the longest, because hosts get entries at different times. Returns null if no host agrees with any version that is whole.
 *
 * @param copies the text of each host that has answered.
 */
export function chooseCopy(copies: ReadonlyMap<HostId, string>, cache: CachedRun | null): ChosenRun | null {
  const texts = [...copies.values()];
  const heads = new Map(
    [...copies].flatMap(([host, text]) => findHead(host, text).map((head) => [host, head])),
  );
  const bases = cache?.isOwn ? [] : texts.flatMap((text) => parseLines("base", text));
  const lines = [...new Set(texts.flatMap((text) => text.split("\n")))].join("\n");
  const pool = new Map(
    [...parseLines("entries", lines).flat(), ...(cache?.chain ?? [])].map((entry) => [entry.hash, entry]),
  );
  const tips = new Set([...heads.values(), ...(cache?.chain.slice(-1) ?? [])].map(({ hash }) => hash));
  const byDigest = new Map(
    [...bases, ...(cache ? [cache.base] : [])].map((base) => [digestOfBase(base), base]),
  );
  const [best] = [...byDigest]
    .flatMap(([digest, base]) =>
      [...tips].flatMap((tip) => {
        const chain = followChain(base.begin, tip, pool);
        const own = new Map([...heads].filter(([, head]) => head.digest === digest));
        return chain === null ? [] : [weigh({ base, chain }, own, cache)];
      }),
    )
    .sort(
      (a, b) => b.agreeing.length - a.agreeing.length || b.turn - a.turn || b.chain.length - a.chain.length,
    );
  return best !== undefined && best.agreeing.length > 0 ? best : null;
}

/** The last intact head in a host's copy, if there is one. A head under another name shows that the login led to another machine. */
export function findHead(host: HostId, text: string): readonly Head[] {
  for (const line of text.split("\n").toReversed()) {
    const [head] = parseLines("head", line);
    if (head !== undefined) return head.host === host ? [head] : [];
  }
  return [];
}

/**
 * Whether a host's copy fits a journal, so that the run may command that host. Usually its last entry must be in the
 * journal.
 *
 * A host that was down during a takeover is the exception. It may hold entries of the old controller that the new one
 * never saw, so its copy has forked through no fault of its own. It agrees if the takeover is confirmed, by two hosts
 * or by one host and this machine's own journal. `settledTurn` is the number of controllers up to the last such
 * takeover.
 */
export function agrees(
  head: Head,
  { chain, settledTurn }: Pick<ChosenRun, "chain" | "settledTurn">,
): boolean {
  return isIn(head, chain) || head.turn < settledTurn;
}

function isIn({ seq, hash }: Pick<Head, "seq" | "hash">, chain: readonly JournalEntry[]): boolean {
  return chain[seq - 1]?.hash === hash;
}

function followChain(
  begin: JournalEntry,
  tip: string,
  pool: ReadonlyMap<string, JournalEntry>,
): readonly JournalEntry[] | null {
  const later: JournalEntry[] = [];
  for (let hash = tip; hash !== begin.hash;) {
    const entry = pool.get(hash);
    if (entry === undefined || entry.kind === "begin") return null;
    later.push(entry);
    hash = entry.previous;
  }
  const chain = [begin, ...later.toReversed()];
  return chain.every(({ seq }, index) => seq === index + 1) ? chain : null;
}

function weigh(
  { base, chain }: SharedRun,
  heads: ReadonlyMap<HostId, Head>,
  cache: CachedRun | null,
): ChosenRun & { readonly turn: number } {
  const seqs = [...heads.values()].flatMap((head) => (isIn(head, chain) ? head.seq : []));
  const writtenHere = cache?.isWrittenHere ? cache.chain.findLast((entry) => isIn(entry, chain))?.seq : 0;
  // No single host is trusted, so an entry is settled only if two hosts have it or this machine has written it. That is
  // why the second highest number counts. Later entries are kept only as far as they are credible.
  const settled = Math.max(1, writtenHere ?? 0, seqs.sort((a, b) => b - a)[1] ?? 0);
  // A controller that no host has heard of has taken nothing over.
  const reached = seqs[0] ?? 1;
  const settledTurn = controllersIn(chain.slice(0, Math.min(settled, reached))).length;
  const agreeing = [...heads].flatMap(([host, head]) => (agrees(head, { chain, settledTurn }) ? host : []));
  const doubted =
    heads.size < 2 ? undefined : chain.slice(settled).find((entry) => !isCredible(entry, chain, heads));
  const turn = controllersIn(chain.slice(0, reached)).length;
  return { base, chain: doubted ? chain.slice(0, doubted.seq - 1) : chain, agreeing, settledTurn, turn };
}

/**
 * Whether to believe an entry that only one host has, and that it could have made up. Three claims need a second host:
 * that the run has ended, that it has gone on after its end, and that another host has carried out a request. The last
 * one is false if the copy of that other host stops before the request.
 */
function isCredible(
  entry: JournalEntry,
  chain: readonly JournalEntry[],
  heads: ReadonlyMap<HostId, Head>,
): boolean {
  if (isFinalEnd(entry) || isFinalEnd(chain[entry.seq - 2])) return false;
  if (entry.kind !== "result" || entry.verb === "flush") return true;
  const intent = chain
    .slice(0, entry.seq)
    .findLast((each) => each.kind === "intent" && each.verb === entry.verb && each.record === entry.record);
  return (
    intent !== undefined &&
    entry.hosts.every(
      ({ host, result }) => result !== "done" || (heads.get(host)?.seq ?? intent.seq) >= intent.seq,
    )
  );
}

function isFinalEnd(entry: JournalEntry | undefined): boolean {
  return entry?.kind === "end" && ["done", "kept", "rolled-back"].includes(entry.outcome.kind);
}
