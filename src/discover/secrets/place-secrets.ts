import { maskSecrets } from "./mask-secrets.js";
import { SECRET_MARK } from "./names.js";

/** A part of a new text: its own words, or what stands in the old text from one index up to another. */
export type TextPart = string | Span;

type Span = readonly [start: number, end: number];

/** Masking may change the blanks before a mark, and those before the sign of a comment. */
const MARK = new RegExp(`(?:[ \\t]*[#;])?[ \\t]*${SECRET_MARK}`);

/**
 * Says where in a host's own file the secrets are that an edited copy of it has marks for. A mark is known again by the word before it,
 * among equals by the line above, and else by its order. null: some mark cannot be told.
 */
export function placeSecrets(path: string, own: string, edited: string): readonly TextPart[] | null {
  const [old, young] = [maskSecrets(path, own).split(MARK), edited.split(MARK)];
  const spans = findSpans(own, old);
  const parts: TextPart[] = [];
  for (const [index, words] of young.slice(0, -1).entries()) {
    const span = spans[findMark(old.slice(0, -1), young.slice(0, -1), index)];
    if (span === undefined) return null;
    parts.push(words, span);
  }
  parts.push(young.at(-1) ?? "");
  const whole = parts.map((part) => (typeof part === "string" ? part : own.slice(...part))).join("");
  return [edited, maskSecrets(path, edited)].includes(maskSecrets(path, whole)) ? parts : null;
}

/** What lies between the pieces that masking has left; none where the text is not made of them. */
function findSpans(own: string, pieces: readonly string[]): readonly Span[] {
  const [first = "", ...rest] = pieces;
  const spans: Span[] = [];
  let at = first.length;
  for (const [index, piece] of rest.entries()) {
    const end = index === rest.length - 1 ? own.length - piece.length : own.indexOf(piece, at + 1);
    if (end < at || !own.startsWith(piece, end)) return [];
    spans.push([at, end]);
    at = end + piece.length;
  }
  return own.startsWith(first) ? spans : [];
}

/** The number of the old mark that a new one is, each given by the text before it; -1: none, or several. */
function findMark(old: readonly string[], young: readonly string[], index: number): number {
  const alike = (all: readonly string[], keyOf: (before: string) => string): readonly number[] =>
    all.flatMap((before, at) => (keyOf(before) === keyOf(young[index] ?? "") ? [at] : []));
  const [named, placed] = [alike(old, lastWord), alike(old, lastLines)];
  const [only] = [named, placed].find(({ length }) => length === 1) ?? [];
  const peers = alike(young, lastWord);
  return only ?? (peers.length === named.length ? named[peers.indexOf(index)] : undefined) ?? -1;
}

function lastWord(text: string): string {
  const line = text.slice(text.lastIndexOf("\n") + 1);
  return line.split(/[\s"'=]+/).findLast((word) => word !== "") ?? "";
}

function lastLines(text: string): string {
  return text.split("\n").slice(-2).join("\n");
}
