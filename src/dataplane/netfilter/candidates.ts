import type { IPv4 } from "#ip/index.js";
import type { FilterRule, FilterValue } from "#model/index.js";
import { buildPlaces, onlyValueOf, type Places } from "./elements.js";

const indexes = new WeakMap<readonly FilterRule[], Places>();

/** The places of the rules that a packet for this address can meet, in order: of a chain with a rule for each Service, one or two. */
export function findCandidates(rules: readonly FilterRule[], destination: IPv4): readonly number[] {
  let places = indexes.get(rules);
  if (places === undefined) {
    places = buildPlaces(rules.map(onlyDestinationOf));
    indexes.set(rules, places);
  }
  const own = places.single.get(destination);
  return own === undefined ? places.others : [...own, ...places.others].sort((a, b) => a - b);
}

function onlyDestinationOf({ statements }: FilterRule): FilterValue | null {
  for (const statement of statements) {
    if (statement.kind !== "test") return null;
    const { test } = statement;
    if (test.kind !== "in" || test.isNegated || test.elements.length !== 1) continue;
    if (test.key.kind === "field" && test.key.field === "destination")
      return onlyValueOf(test.elements[0]?.key[0]);
  }
  return null;
}
