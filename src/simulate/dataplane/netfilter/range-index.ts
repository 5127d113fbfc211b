import { type FilterRange, widthOf } from "#model/filter/index.js";
import { addTo, cached, groupBy } from "#model/index.js";

type Value = FilterRange["from"];

/** A range, and the position of what it belongs to. */
export interface PlacedRange {
  readonly range: FilterRange;
  readonly place: number;
}

/** A field must have a value in one of these ranges. */
export interface RangeCondition<Field> {
  readonly field: Field;
  readonly ranges: readonly FilterRange[];
}

/** Wide ranges are rounded, and their blocks must not turn out too small. */
const MARGIN = 1.001;

/** Finds the places of the ranges that contain a value, in no order. A range falls in one or two blocks of the next power of two. */
export function indexRanges(entries: readonly PlacedRange[]): (value: Value) => readonly number[] {
  const bySize = new Map<number, Map<Value, PlacedRange[]>>();
  for (const entry of entries) {
    const size = 2 ** Math.ceil(Math.log2(Math.max(1, widthOf(entry.range) * MARGIN)));
    const blocks = cached(bySize, size, () => new Map());
    for (const block of new Set([blockOf(entry.range.from, size), blockOf(entry.range.to, size)]))
      addTo(blocks, block, entry);
  }
  return (value) => {
    const places: number[] = [];
    for (const [size, blocks] of bySize)
      for (const { range, place } of blocks.get(blockOf(value, size)) ?? [])
        if (range.from <= value && value <= range.to) places.push(place);
    return places;
  };
}

/**
 * Indexes items that each need all of their conditions, by the condition that the fewest others share. A search returns ascending
 * positions. They include every item whose conditions are met, and may include others.
 */
export function indexConditions<Field extends string>(
  items: readonly (readonly RangeCondition<Field>[])[],
): (valuesOf: (field: Field) => readonly Value[]) => readonly number[] {
  const unconditional: number[] = [];
  const byField = new Map<Field, PlacedRange[]>();
  for (const [place, condition] of pickRarest(items).entries()) {
    if (condition === undefined) unconditional.push(place);
    else for (const range of condition.ranges) addTo(byField, condition.field, { range, place });
  }
  const indexes = [...byField].map(([field, entries]) => ({ field, find: indexRanges(entries) }));
  return (valuesOf) => {
    const found: number[] = [];
    for (const { field, find } of indexes)
      for (const value of valuesOf(field)) for (const place of find(value)) found.push(place);
    return found.length === 0 ? unconditional : [...new Set(found), ...unconditional].sort((a, b) => a - b);
  };
}

function pickRarest<Field extends string>(
  items: readonly (readonly RangeCondition<Field>[])[],
): readonly (RangeCondition<Field> | undefined)[] {
  const keyOf = ({ field, ranges }: RangeCondition<Field>): string =>
    `${field} ${ranges[0]?.from} ${ranges.length}`;
  const alike = groupBy(items.flat(), keyOf);
  const countOf = (condition: RangeCondition<Field>): number => alike.get(keyOf(condition))?.length ?? 0;
  return items.map((conditions) => conditions.toSorted((a, b) => countOf(a) - countOf(b))[0]);
}

function blockOf(value: Value, size: number): Value {
  return typeof value === "number" ? Math.floor(value / size) : value / BigInt(size);
}
