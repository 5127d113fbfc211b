/** Values that have one key: at least one. */
export type Group<T> = readonly [T, ...T[]];

/** Groups values by a key, in the order in which keys first appear. The type says that no group is empty. */
export function groupBy<T, K>(values: Iterable<T>, keyOf: (value: T) => K): ReadonlyMap<K, Group<T>> {
  return Map.groupBy(values, (value) => keyOf(value)) as Map<K, [T, ...T[]]>;
}

/** The same groups without their keys. */
export function grouped<T>(values: Iterable<T>, keyOf: (value: T) => unknown): readonly Group<T>[] {
  return [...groupBy(values, keyOf).values()];
}

/** Appends a value to the list of its key. */
export function addTo<K, T>(lists: Map<K, T[]>, key: K, value: T): void {
  const list = lists.get(key);
  if (list === undefined) lists.set(key, [value]);
  else list.push(value);
}

/** The value of a key in a `Map` or `WeakMap`, computed on first use. null is cached like any value. */
export function cached<K, V>(
  known: { get(key: K): V | undefined; set(key: K, value: V): unknown },
  key: K,
  make: (key: K) => NoInfer<V>,
): V {
  const found = known.get(key);
  if (found !== undefined) return found;
  const made = make(key);
  known.set(key, made);
  return made;
}

/** The first value of each key, in their order. */
export function distinctBy<T>(values: Iterable<T>, keyOf: (value: T) => unknown): readonly T[] {
  return grouped(values, keyOf).map(([first]) => first);
}
