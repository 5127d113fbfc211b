import { type Group, grouped } from "#model/index.js";

/** Groups the items that share a key, directly or through others. An item is also a key of itself. */
export function joinBy<T>(items: readonly T[], keysOf: (item: T) => readonly unknown[]): readonly Group<T>[] {
  const parents = new Map<unknown, unknown>();
  const find = (key: unknown): unknown => {
    let top = key;
    while (parents.has(top)) top = parents.get(top);
    if (top !== key) parents.set(key, top);
    return top;
  };
  for (const item of items)
    for (const key of keysOf(item)) if (find(key) !== find(item)) parents.set(find(item), find(key));
  return grouped(items, find);
}
