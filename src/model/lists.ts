/** Whether two lists hold the same values in the same order. */
export function isSameList<T>(some: readonly T[], others: readonly T[]): boolean {
  return some === others || (some.length === others.length && some.every((each, at) => each === others[at]));
}

/** How many items of a list, sorted by a number, have a lower one than this. */
export function countBelow<T>(sorted: readonly T[], numberOf: (item: T) => number, bound: number): number {
  let [low, high] = [0, sorted.length];
  while (low < high) {
    const middle = (low + high) >>> 1;
    const item = sorted[middle];
    if (item !== undefined && numberOf(item) < bound) low = middle + 1;
    else high = middle;
  }
  return low;
}
