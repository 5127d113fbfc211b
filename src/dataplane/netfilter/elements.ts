import type { Element, FilterValue, Pattern } from "#model/index.js";

/** Up to so many are looked through; more have an index. */
const FEW = 16;

/** The first element that the values fit. */
export function findElement<T>(
  elements: readonly Element<T>[],
  values: readonly FilterValue[],
): Element<T> | undefined {
  if (elements.length <= FEW) return elements.find((element) => fitsKey(element, values));
  const { single, others } = indexOf(elements);
  const first = (places: readonly number[] = []): number =>
    places.find((place) => fitsKey(elements[place], values)) ?? elements.length;
  return elements[Math.min(first(single.get(values[0])), first(others))];
}

/** Whether a value fits a pattern. */
export function fits(pattern: Pattern, value: FilterValue | undefined): boolean {
  if ("from" in pattern) return typeof value === "number" && value >= pattern.from && value <= pattern.to;
  return (
    typeof value === "string" && (pattern.isPrefix ? value.startsWith(pattern.name) : value === pattern.name)
  );
}

/** The only value that fits a pattern, or null. */
export function onlyValueOf(pattern: Pattern | undefined): FilterValue | null {
  if (pattern === undefined) return null;
  if ("from" in pattern) return pattern.from === pattern.to ? pattern.from : null;
  return pattern.isPrefix ? null : pattern.name;
}

/** Places in a list: of those that one value alone can fit, by that value, and of the others. */
export interface Places {
  readonly single: ReadonlyMap<FilterValue | undefined, readonly number[]>;
  readonly others: readonly number[];
}

/** Sorts places by their values; null stands for many. */
export function buildPlaces(values: readonly (FilterValue | null)[]): Places {
  const single = new Map<FilterValue, number[]>();
  const others: number[] = [];
  values.forEach((value, place) => {
    const list = value === null ? others : (single.get(value) ?? []);
    if (value !== null) single.set(value, list);
    list.push(place);
  });
  return { single, others };
}

function fitsKey(element: Element<unknown> | undefined, values: readonly FilterValue[]): boolean {
  return element?.key.every((pattern, index) => fits(pattern, values[index])) === true;
}

const indexes = new WeakMap<readonly Element<unknown>[], Places>();

function indexOf(elements: readonly Element<unknown>[]): Places {
  const known = indexes.get(elements) ?? buildPlaces(elements.map(({ key }) => onlyValueOf(key[0])));
  indexes.set(elements, known);
  return known;
}
