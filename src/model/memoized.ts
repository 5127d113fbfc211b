import { cached } from "./maps.js";

/** `watch` meets new names for as long as it runs, and nothing tells when a text is no longer in use. */
const MAX_TEXTS = 50_000;

let isCaching = true;

/**
 * Remembers what a pure function returns: for an object as long as it lives, and for a limited number of texts. This is the only form of
 * cache that may outlive a call. No result may depend on it, which tests check with `withoutCaches`.
 *
 * @example const linksByName = memoized((host: Host) => groupBy(host.links, ({ name }) => name));
 * @example const compare = memoized((one: Table) => memoized((other: Table) => compareRows(one, other)));
 */
export function memoized<K extends object | string, V>(compute: (key: K) => V): (key: K) => V {
  const ofObjects = new WeakMap<K & object, V>();
  let ofTexts: Map<K, V> | undefined;
  return (key) => {
    if (!isCaching) return compute(key);
    if (isObject(key)) return cached(ofObjects, key, compute);
    if (ofTexts === undefined || ofTexts.size > MAX_TEXTS) ofTexts = new Map();
    return cached(ofTexts, key, compute);
  };
}

function isObject(key: object | string): key is object {
  return typeof key !== "string";
}

/** A place for one result of each object, for callers that need more than the object to compute it. It may be empty at any time. */
export function memoizedSlot<K extends object, V>(): (key: K) => { value: V | undefined } {
  return memoized(() => ({ value: undefined }));
}

/** For tests: runs synchronous code while every `memoized` function computes its result anew. */
export function withoutCaches<T>(run: () => T): T {
  const wasCaching = isCaching;
  isCaching = false;
  try {
    return run();
  } finally {
    isCaching = wasCaching;
  }
}
