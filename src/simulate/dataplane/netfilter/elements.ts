import type { Element, FilterPattern, FilterValue } from "#model/filter/index.js";
import { memoized } from "#model/index.js";
import { indexRanges, type PlacedRange } from "./range-index.js";

/** Up to this many elements are scanned; larger sets are indexed. */
const FEW = 16;

/** The first element that the values match. */
export function findElement<T>(
  elements: readonly Element<T>[],
  values: readonly FilterValue[],
): Element<T> | undefined {
  if (elements.length <= FEW) return elements.find((element) => fitsKey(element, values));
  const { findPlaces, others } = buildIndex(elements);
  const [value] = values;
  let first = elements.length;
  const indexed = value === undefined || typeof value === "string" ? [] : findPlaces(value);
  for (const places of [indexed, others])
    for (const place of places) if (place < first && fitsKey(elements[place], values)) first = place;
  return elements[first];
}

/** Whether a value matches a pattern. */
export function fits(pattern: FilterPattern, value: FilterValue | undefined): boolean {
  if ("from" in pattern)
    return value !== undefined && typeof value !== "string" && value >= pattern.from && value <= pattern.to;
  return (
    typeof value === "string" && (pattern.isPrefix ? value.startsWith(pattern.name) : value === pattern.name)
  );
}

function fitsKey(element: Element<unknown> | undefined, values: readonly FilterValue[]): boolean {
  return element?.key.every((pattern, index) => fits(pattern, values[index])) === true;
}

/** Element positions, by the first part of their keys. Names are not indexed. */
const buildIndex = memoized((elements: readonly Element<unknown>[]) => {
  const ranges: PlacedRange[] = [];
  const others: number[] = [];
  elements.forEach(({ key: [pattern] }, place) => {
    if (pattern === undefined || !("from" in pattern)) others.push(place);
    else ranges.push({ range: pattern, place });
  });
  return { findPlaces: indexRanges(ranges), others };
});
