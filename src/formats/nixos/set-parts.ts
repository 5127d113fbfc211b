import { compareText } from "./compare.js";
import {
  type AttributesValue,
  attributes,
  type Entry,
  forced,
  type ListValue,
  later,
  NULL,
  unknown,
  unknownBelow,
  type Value,
} from "./value.js";

/** The attributes in the order of their names, which is Nix's. */
export function sortedEntries(set: ReadonlyMap<string, Entry>): readonly (readonly [string, Entry])[] {
  return [...set].sort(([a], [b]) => compareText(a, b));
}

/** `set.NAME` */
export function selectAttribute(set: AttributesValue, name: string): Value {
  return attributeOf(set, name) ?? unknown(`the attribute \`${name}\` is missing`);
}

/** `value.NAME`, or null if it definitely does not exist. */
export function attributeOf(value: Value, name: string): Value | null {
  if (value.kind === "unknown") return unknownBelow(value, [name]);
  if (value.kind !== "attributes") return null;
  const entry = value.entries.get(name);
  if (entry !== undefined) return forced(entry);
  const other = value.rest?.(name);
  return other?.byDefault ?? other ?? null;
}

/** The entry at a path of sets that are known, or null. */
export function entryAt(value: Value, ...[name = "", ...more]: readonly string[]): Entry | null {
  const entry = value.kind === "attributes" ? (value.entries.get(name) ?? null) : null;
  return entry === null || more.length === 0 ? entry : entryAt(forced(entry), ...more);
}

/** The value at that path; Nix `null` if there is none. */
export function valueAt(value: Value, ...path: readonly string[]): Value {
  const entry = entryAt(value, ...path);
  return entry === null ? NULL : forced(entry);
}

/** The names that a value surely has. */
export function namesOf(value: Value): readonly string[] {
  return value.kind === "attributes" ? [...value.entries.keys()] : [];
}

/** Builds a set from `{ name, value }` pairs; the first pair with a given name wins. */
export function pairsToSet({ items: pairs, rest }: ListValue): Value {
  const entries = new Map<string, Entry>();
  let unsure = rest;
  for (const pair of pairs) {
    const value = forced(pair);
    const name = value.kind === "attributes" ? selectAttribute(value, "name") : value;
    if (value.kind !== "attributes" || name.kind !== "string" || name.holes.length > 0) {
      unsure ??=
        name.kind === "unknown" ? name : unknown("a name-value pair has an unknown name", pair.source);
    } else if (!entries.has(name.text)) {
      entries.set(
        name.text,
        later(() => selectAttribute(value, "value"), value.entries.get("value")?.source ?? pair.source),
      );
    }
  }
  const why = unsure;
  return attributes(entries, why === null ? null : () => why);
}

/** The attributes that a value surely has. */
export function entriesOf(value: Value): ReadonlyMap<string, Entry> {
  return value.kind === "attributes" ? value.entries : new Map();
}
