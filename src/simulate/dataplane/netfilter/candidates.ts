import { type FilterRule, type Test, valueOfIp } from "#model/filter/index.js";
import { memoized } from "#model/index.js";
import type { Tuple } from "../walk/header.js";
import { destinationPortOf } from "./fields.js";
import { indexConditions, type RangeCondition } from "./range-index.js";

/** Scanning a short chain is faster than finding its index. */
const ALL_OF_FEW = [[], [0], [0, 1], [0, 1, 2], [0, 1, 2, 3]];

/** A larger set has an index of its own. */
const MAX_ELEMENTS = 16;

/** No rule changes these without ending its base chain. */
const INDEXED_FIELDS = ["source", "destination", "destination-port"] as const;

type Condition = RangeCondition<(typeof INDEXED_FIELDS)[number]>;

const indexOf = memoized((rules: readonly FilterRule[]) => indexConditions(rules.map(listConditions)));

/** The positions of the rules that a packet can match, in order: only a few in a chain with a rule per Service, network or port. */
export function findCandidates(rules: readonly FilterRule[], tuple: Tuple): readonly number[] {
  return (
    ALL_OF_FEW[rules.length] ??
    indexOf(rules)((field) => [
      field === "destination-port" ? destinationPortOf(tuple) : valueOfIp(tuple[field]),
    ])
  );
}

/** What a packet needs before the rule does anything. */
function listConditions({ statements }: FilterRule): readonly Condition[] {
  const conditions: Condition[] = [];
  for (const statement of statements) {
    if (statement.kind !== "test") break;
    conditions.push(...conditionsOf(statement.test));
  }
  return conditions;
}

function conditionsOf(test: Test): readonly Condition[] {
  if (test.kind === "all") return test.tests.flatMap(conditionsOf);
  if (test.kind !== "in" || test.isNegated || test.elements.length > MAX_ELEMENTS) return [];
  const { key, elements } = test;
  const field = INDEXED_FIELDS.find((each) => key.kind === "field" && key.field === each);
  if (field === undefined) return [];
  const patterns = elements.map((element) => element.key[0]);
  return patterns.every((pattern) => pattern !== undefined && "from" in pattern)
    ? [{ field, ranges: patterns }]
    : [];
}
