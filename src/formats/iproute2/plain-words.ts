import type { Source } from "#model/index.js";

/** A line of plain output as keyword and value pairs, which is how `ip` prints all but the first words. */
export interface WordCursor {
  /** The next word, consumed; an empty text at the end. */
  readonly take: () => string;
  readonly peek: () => string;
}

/** Splits a line at white space. */
export function wordsOf(line: string): WordCursor {
  const words = line.trim().split(/\s+/);
  let at = 0;
  return { take: () => words[at++] ?? "", peek: () => words[at] ?? "" };
}

/** A decimal number, or null. */
export function parseNumber(text: string): number | null {
  return /^\d+$/.test(text) ? Number(text) : null;
}

/** The lines that are not blank, one at a time: a routing table may have millions. */
export function* linesOf(file: string, text: string): Generator<{ line: string; source: Source }> {
  for (let [number, start] = [1, 0]; start < text.length; number += 1) {
    const found = text.indexOf("\n", start);
    const end = found < 0 ? text.length : found;
    const line = text.slice(start, end);
    if (line.trim() !== "") yield { line, source: { file, line: number, column: 1 } };
    start = end + 1;
  }
}
