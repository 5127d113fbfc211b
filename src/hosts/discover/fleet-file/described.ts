/** The plain value of part of the fleet file, with keys in output order. */
export type Tree = string | number | boolean | readonly Tree[] | TreeMap;

export interface TreeMap {
  readonly [key: string]: Tree;
}

/** A comment above the key, or list, at a path. */
export interface TreeComment {
  readonly path: readonly string[];
  readonly text: string;
}

/** The findings of a run in fleet file form. */
export interface DescribedFleet {
  readonly tree: TreeMap;
  readonly comments: readonly TreeComment[];
  /** They come from config files alone. No host can be silent, so what is not found is gone. */
  readonly isFromFiles?: true;
}

/** Whether a value is a map. */
export function isTreeMap(tree: Tree | undefined): tree is TreeMap {
  return typeof tree === "object" && !Array.isArray(tree);
}

/** Whether a value is a list. */
export function isTreeList(tree: Tree | undefined): tree is readonly Tree[] {
  return Array.isArray(tree);
}

/** Omits absent entries. */
export function compact(entries: Readonly<Record<string, Tree | undefined>>): TreeMap {
  const given = Object.entries(entries).flatMap(([key, value]) =>
    value === undefined ? [] : [[key, value] as const],
  );
  return Object.fromEntries(given);
}

/** The value if it is a map, otherwise an empty map. */
export function mapOf(tree: Tree | undefined): TreeMap {
  return isTreeMap(tree) ? tree : {};
}

/** The value if it is a list, otherwise an empty list. */
export function listOf(tree: Tree | undefined): readonly Tree[] {
  return isTreeList(tree) ? tree : [];
}

/** Describes each entry. */
export function mapTrees<T>(entries: ReadonlyMap<string, T>, describe: (one: T) => TreeMap): TreeMap {
  return Object.fromEntries([...entries].map(([name, one]) => [name, describe(one)]));
}

/** An empty map is left out of the file. */
export function unlessEmpty(tree: TreeMap): TreeMap | undefined {
  return Object.keys(tree).length === 0 ? undefined : tree;
}
