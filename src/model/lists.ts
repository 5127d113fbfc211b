/** Whether two lists hold the same values in the same order. */
export function isSameList<T>(some: readonly T[], others: readonly T[]): boolean {
  if (some === others) return true;
  if (some.length !== others.length) return false;
  for (let at = 0; at < some.length; at++) if (some[at] !== others[at]) return false;
  return true;
}

/** How many items of a list, sorted by a number, have a lower one than this. */
export function countBelow<T>(sorted: readonly T[], numberOf: (item: T) => number, bound: number): number {
  return firstPlace(sorted, (item) => numberOf(item) >= bound);
}

/** Binary search for the first item that satisfies `isBehind`, in a list that has all such items at its end. */
export function firstPlace<T>(sorted: readonly T[], isBehind: (item: T) => boolean): number {
  let low = 0;
  let high = sorted.length;
  while (low < high) {
    const middle = (low + high) >>> 1;
    const item = sorted[middle];
    if (item !== undefined && !isBehind(item)) low = middle + 1;
    else high = middle;
  }
  return low;
}

/** The value that occurs most often, the first of several; null for none. */
export function mostFrequent<T>(values: readonly T[]): T | null {
  const counts = new Map<T, number>();
  for (const value of values) counts.set(value, (counts.get(value) ?? 0) + 1);
  return [...counts].sort(([, a], [, b]) => b - a)[0]?.[0] ?? null;
}

/** First and last of each run of consecutive numbers, in ascending order. */
export function consecutiveRuns(ids: readonly number[]): readonly (readonly [number, number])[] {
  const runs: [number, number][] = [];
  for (const id of Float64Array.from(ids).sort()) {
    const last = runs.at(-1);
    if (last !== undefined && id <= last[1] + 1) last[1] = id;
    else runs.push([id, id]);
  }
  return runs;
}
