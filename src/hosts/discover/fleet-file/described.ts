/** The plain value of a part of the fleet file; keys in the order in which they are to stand. */
export type Tree = string | number | boolean | readonly Tree[] | TreeMap;

export interface TreeMap {
  readonly [key: string]: Tree;
}

/** A comment above the key, or list, at a path. */
export interface TreeComment {
  readonly path: readonly string[];
  readonly text: string;
}

/** What a run found, as the fleet file says it. */
export interface DescribedFleet {
  readonly tree: TreeMap;
  readonly comments: readonly TreeComment[];
}

/** Whether a value has keys. */
export function isTreeMap(tree: Tree | undefined): tree is TreeMap {
  return typeof tree === "object" && !Array.isArray(tree);
}

/** Whether a value has items. */
export function isTreeList(tree: Tree | undefined): tree is readonly Tree[] {
  return Array.isArray(tree);
}

/** Leaves out what is not there. */
export function compact(entries: Readonly<Record<string, Tree | undefined>>): TreeMap {
  const given = Object.entries(entries).flatMap(([key, value]) =>
    value === undefined ? [] : [[key, value] as const],
  );
  return Object.fromEntries(given);
}

/** The value if it has keys, else an empty map. */
export function mapOf(tree: Tree | undefined): TreeMap {
  return isTreeMap(tree) ? tree : {};
}
