import { type FilterPattern, type FilterRule, type FilterValue, valueOfIp } from "#model/filter/index.js";
import { memoized } from "#model/index.js";
import type { Tuple } from "../walk/header.js";

/** Scanning a short chain is faster than finding its index. */
const ALL_OF_FEW = [[], [0], [0, 1], [0, 1, 2], [0, 1, 2, 3]];

const placesOf = memoized((rules: readonly FilterRule[]): Places => buildPlaces(rules.map(onlyAddressOf)));

/**
 * The positions of the rules that a packet between these addresses can match, in order: only one or two in a chain with a rule per
 * Service or pod.
 */
export function findCandidates(
  rules: readonly FilterRule[],
  { source, destination }: Tuple,
): readonly number[] {
  const all = ALL_OF_FEW[rules.length];
  if (all !== undefined) return all;
  const places = placesOf(rules);
  const to = places.single.get(valueOfIp(destination));
  const from = source === destination ? undefined : places.single.get(valueOfIp(source));
  return (to ?? from) === undefined
    ? places.others
    : [...(to ?? []), ...(from ?? []), ...places.others].sort((a, b) => a - b);
}

/** An address that one end of the packet has to have. */
function onlyAddressOf({ statements }: FilterRule): FilterValue | null {
  for (const statement of statements) {
    if (statement.kind !== "test") return null;
    const { test } = statement;
    if (test.kind !== "in" || test.isNegated || test.elements.length !== 1 || test.key.kind !== "field")
      continue;
    const value = onlyValueOf(test.elements[0]?.key[0]);
    if (value !== null && (test.key.field === "destination" || test.key.field === "source")) return value;
  }
  return null;
}

/** The only value that matches a pattern, or null. */
function onlyValueOf(pattern: FilterPattern | undefined): FilterValue | null {
  if (pattern === undefined) return null;
  if ("from" in pattern) return pattern.from === pattern.to ? pattern.from : null;
  return pattern.isPrefix ? null : pattern.name;
}

/** Positions in a list: those that match a single value, keyed by that value, and the rest. */
interface Places {
  readonly single: ReadonlyMap<FilterValue | undefined, readonly number[]>;
  readonly others: readonly number[];
}

/** Groups positions by value; null means many values. */
function buildPlaces(values: readonly (FilterValue | null)[]): Places {
  const single = new Map<FilterValue, number[]>();
  const others: number[] = [];
  values.forEach((value, place) => {
    const list = value === null ? others : (single.get(value) ?? []);
    if (value !== null) single.set(value, list);
    list.push(place);
  });
  return { single, others };
}
