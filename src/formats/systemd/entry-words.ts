import type { Placed } from "./declared-link.js";
import type { UnitEntry } from "./unit-file.js";

/** The space-separated words of a value; quotes are ordinary characters. */
export function wordsOf({ pieces, source }: UnitEntry): readonly Placed<string>[] {
  return pieces.flatMap(({ text, line, column }) =>
    [...text.matchAll(/[^ \t]+/g)].map((word) => ({
      value: word[0],
      source: { file: source.file, line, column: column + word.index },
    })),
  );
}

/** The assignments of one list that count: an empty one clears those before it. */
export function sinceReset(entries: readonly UnitEntry[]): readonly UnitEntry[] {
  return entries.slice(entries.findLastIndex(({ value }) => value === "") + 1);
}
