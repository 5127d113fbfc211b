/** The placeholder for a secret: one word that every format accepts without quotes. */
export const SECRET_MARK = "secret-not-copied";

/** A part of a text, from one index up to another. */
export type Span = readonly [start: number, end: number];

/** Finds the secrets of a text, in any order; they may overlap. */
export type Finder = (text: string) => readonly Span[];

/** Searches part of a text, and returns positions in the whole text. */
export function findWithin(text: string, [from, to]: Span, find: Finder): readonly Span[] {
  return find(text.slice(from, to)).map(([start, end]) => [from + start, from + end]);
}

/** The match of a sticky pattern at an index, or an empty text. */
export function matchAt(pattern: RegExp, text: string, at: number): string {
  pattern.lastIndex = at;
  return pattern.exec(text)?.[0] ?? "";
}

/** All matches of a global pattern. `matchAll` copies its pattern, which costs more than searching a short text. */
export function matchesOf(pattern: RegExp, text: string): readonly RegExpExecArray[] {
  return text.search(pattern) < 0 ? [] : [...text.matchAll(pattern)];
}

/** Of each match, the group that took part. */
export function findGroups(pattern: RegExp, text: string): readonly Span[] {
  return matchesOf(pattern, text).map(
    ({ indices }): Span => indices?.[1] ?? indices?.[2] ?? indices?.[3] ?? [0, 0],
  );
}

/** Sorts spans, and joins those that touch. */
function merge(spans: readonly Span[]): readonly Span[] {
  const merged: [number, number][] = [];
  for (const [start, end] of spans.toSorted(([a], [b]) => a - b)) {
    const last = merged.at(-1);
    if (last !== undefined && start <= last[1]) last[1] = Math.max(last[1], end);
    else if (start < end) merged.push([start, end]);
  }
  return merged;
}

/** The spans minus the parts that must be kept, such as variables. */
export function without(spans: readonly Span[], kept: readonly Span[]): readonly Span[] {
  const [holes, left] = [merge(kept), [] as Span[]];
  let next = 0;
  for (const [start, end] of merge(spans)) {
    let at = start;
    for (let hole = holes[next]; hole !== undefined && hole[0] < end; hole = holes[next]) {
      if (hole[0] > at) left.push([at, hole[0]]);
      at = Math.max(at, hole[1]);
      if (hole[1] > end) break;
      next += 1;
    }
    if (at < end) left.push([at, end]);
  }
  return left;
}

/** What each mark replaces, in order. A secret of several lines gets a mark on each; indentation and a continuing backslash stay. */
export function markedParts(text: string, secrets: readonly Span[]): readonly Span[] {
  return merge(secrets).flatMap(([start, end]) =>
    [...text.slice(start, end).matchAll(/\S[^\r\n]*/g)].flatMap(({ 0: line, index }): readonly Span[] => {
      const isContinued = line.endsWith("\\") && start + index + line.length < end;
      const { length } = (isContinued ? line.slice(0, -1) : line).trimEnd();
      return length === 0 ? [] : [[start + index, start + index + length]];
    }),
  );
}

/** The text with marks in the place of its secrets. */
export function withMarks(text: string, secrets: readonly Span[]): string {
  if (secrets.length === 0) return text;
  const parts = markedParts(text, secrets);
  const kept = parts.map(([start], index) => text.slice(parts[index - 1]?.[1] ?? 0, start));
  return [...kept, text.slice(parts.at(-1)?.[1] ?? 0)].join(SECRET_MARK);
}
