import { distance } from "fastest-levenshtein";

/**
 * The name that was probably meant: the one with the fewest insertions, deletions and replacements, at most two per five letters. One
 * swap of adjacent letters counts as one edit.
 *
 * @returns null if none is close.
 */
export function nearest(found: string, known: readonly string[]): string | null {
  let best: string | null = null;
  let fewest = Number.POSITIVE_INFINITY;
  if (found.length > 64) return null;
  const word = found.toLowerCase();
  const swapped = Array.from(
    { length: word.length - 1 },
    (_, at) => word.slice(0, at) + word.charAt(at + 1) + word.charAt(at) + word.slice(at + 2),
  );
  for (const candidate of known) {
    const name = candidate.toLowerCase();
    const edits = Math.min(distance(word, name), ...swapped.map((other) => distance(other, name) + 1));
    if (edits < fewest && edits <= Math.floor((candidate.length * 2) / 5)) {
      best = candidate;
      fewest = edits;
    }
  }
  return best;
}
