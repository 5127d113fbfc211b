import type { Proposal, Splice } from "#formats/editing/index.js";
import { spellingsIn } from "#model/ip/index.js";
import { type NixSource, tokenFrom } from "./edit-source.js";

/** Where a literal is looked for first. */
type Near = Omit<Splice, "text">;

/** A text to replace wherever it appears as a literal; with `integer`, only as a number. */
export interface LiteralChange {
  readonly kind: "integer" | "word";
  readonly from: string;
  readonly to: string;
}

/** The maximum number of locations to try: a value that appears this often is not specific to this setting. */
const MOST_PLACES = 12;

/**
 * The occurrences of a literal, nearest first: in the value itself, then in its file, then in other files. Their meaning is not
 * checked: a caller that uses one rereads the file.
 */
function literalSplices(sources: readonly NixSource[], change: LiteralChange, near: Near): readonly Splice[] {
  return sources
    .flatMap((source) => splicesIn(source, change))
    .sort((a, b) => farness(a, near) - farness(b, near))
    .slice(0, MOST_PLACES);
}

/** Ways to change several literals at once: each with its nearest place, then other combinations. */
export function* literalWays(
  sources: readonly NixSource[],
  changes: readonly LiteralChange[],
  near: Near,
): Generator<Proposal> {
  const differing = changes.filter(({ from, to }) => from !== to);
  if (differing.length === 0) return;
  // The first candidate usually succeeds and is inside the value itself, so the other tokens need not be scanned.
  const inside = differing.flatMap((one) => firstInside(sources, one, near));
  const isInside = inside.length === differing.length;
  if (isInside) yield inside;
  const choices = differing.map((one) => literalSplices(sources, one, near));
  const combined = choices.reduce<readonly Proposal[]>(
    (ways, splices) => ways.flatMap((way) => splices.map((splice) => [...way, splice])),
    [[]],
  );
  yield* combined.slice(isInside ? 1 : 0, MOST_PLACES * MOST_PLACES);
}

function firstInside(sources: readonly NixSource[], change: LiteralChange, near: Near): readonly Splice[] {
  const source = sources.find(({ path }) => path === near.path);
  if (source === undefined) return [];
  const tokens = source.tokens.slice(
    Math.max(0, tokenFrom(source, near.start) - 1),
    tokenFrom(source, near.end),
  );
  const found = splicesIn({ ...source, tokens }, change);
  return found.filter(({ start, end }) => start >= near.start && end <= near.end).slice(0, 1);
}

function farness(splice: Splice, near: Near): number {
  if (splice.path !== near.path) return Number.MAX_SAFE_INTEGER;
  if (splice.start >= near.start && splice.end <= near.end) return splice.start - near.start;
  return 1_000_000_000 + Math.abs(splice.start - near.start);
}

function splicesIn({ path, text, tokens }: NixSource, change: LiteralChange): readonly Splice[] {
  const spliceAt = (start: number, old = change.from): Splice => ({
    path,
    start,
    end: start + old.length,
    text: change.to,
  });
  return tokens.flatMap((token) => {
    if (token.kind === "integer" && change.kind === "integer")
      return token.text === change.from ? [spliceAt(token.at)] : [];
    if (token.kind !== "string-text" || token.isEscape === true) return [];
    if (change.kind === "integer" && token.text !== change.from) return [];
    if (!text.startsWith(token.text, token.at)) return [];
    return spellingsIn(token.text, change.from).flatMap((word) =>
      wordsIn(token.text, word).map((at) => spliceAt(token.at + at, word)),
    );
  });
}

/** Finds whole-word occurrences, not parts of a longer number, name or address. */
function wordsIn(text: string, word: string): readonly number[] {
  const found: number[] = [];
  for (let at = text.indexOf(word); at !== -1; at = text.indexOf(word, at + 1)) {
    const before = text[at - 1] ?? "";
    const after = text[at + word.length] ?? "";
    const isInside = /[\w.]/.test(before) || /\w/.test(after) || /^\.\d/.test(text.slice(at + word.length));
    if (!isInside) found.push(at);
  }
  return found;
}
