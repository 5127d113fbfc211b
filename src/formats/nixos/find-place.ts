import type { Source } from "#model/index.js";
import { definitionOf, openDefinition } from "./definitions.js";
import { entryAt } from "./set-parts.js";
import { type Entry, forced, type ListValue, type Value } from "./value.js";

/** Longer lists are not searched: each of their items would be compared with each. */
const LONGEST_SEARCH = 500;

/**
 * Where a value that nix has evaluated is written: the place of the deepest part of its path that the static reader finds too.
 *
 * @param evaluated what nix has printed, as parsed JSON.
 */
export function findPlace(root: Value, evaluated: unknown, path: readonly string[]): Source | null {
  let [value, json] = [root, evaluated];
  let source: Source | null = null;
  for (const name of path) {
    const entry = value.kind === "list" ? findItem(value, json, Number(name)) : entryAt(value, name);
    if (entry === null) break;
    source = entry.source ?? source;
    [value, json] = [unmarked(entry), partOf(json, name)];
  }
  return source;
}

/** Modules that only nix reads add to lists, before and behind: then an item is found by what it says. */
function findItem({ items, rest }: ListValue, json: unknown, index: number): Entry | null {
  const wanted = partOf(json, String(index));
  const own = items[index];
  const isAsLong = rest === null && Array.isArray(json) && json.length === items.length;
  if (own !== undefined && isAsLong && compare(unmarked(own), wanted) !== "differs") return own;
  return items.slice(0, LONGEST_SEARCH).find((item) => compare(unmarked(item), wanted) === "agrees") ?? null;
}

/** `open` where the files give nothing to compare. */
function compare(value: Value, json: unknown): "agrees" | "differs" | "open" {
  if (value.kind === "integer") return value.value === json ? "agrees" : "differs";
  if (value.kind === "string" && value.holes.length === 0) return value.text === json ? "agrees" : "differs";
  if (value.kind !== "attributes" || typeof json !== "object") return "open";
  const parts = [...value.entries].map(([name, entry]) => compare(unmarked(entry), partOf(json, name)));
  if (parts.includes("differs")) return "differs";
  return parts.includes("agrees") ? "agrees" : "open";
}

function unmarked(entry: Entry): Value {
  return forced(openDefinition(definitionOf(entry))[0]?.entry ?? entry);
}

function partOf(json: unknown, name: string): unknown {
  return typeof json === "object" && json !== null && Object.hasOwn(json, name)
    ? Reflect.get(json, name)
    : undefined;
}
