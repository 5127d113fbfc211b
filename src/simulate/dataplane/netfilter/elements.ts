import {
  type Element,
  type FilterPattern,
  type FilterRange,
  type FilterValue,
  widthOf,
} from "#model/filter/index.js";
import { addTo, cached, memoized } from "#model/index.js";

/** Up to this many elements are scanned; larger sets are indexed. */
const FEW = 16;

/** The first element that the values match. */
export function findElement<T>(
  elements: readonly Element<T>[],
  values: readonly FilterValue[],
): Element<T> | undefined {
  if (elements.length <= FEW) return elements.find((element) => fitsKey(element, values));
  const { bySize, others } = buildIndex(elements);
  const [value] = values;
  let first = elements.length;
  const tryAll = (places: readonly number[] | undefined): void => {
    first = Math.min(first, places?.find((place) => fitsKey(elements[place], values)) ?? first);
  };
  if (value !== undefined && typeof value !== "string")
    for (const [size, blocks] of bySize) tryAll(blocks.get(blockOf(value, size)));
  tryAll(others);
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

/**
 * Element positions, by the first part of their keys. A range falls in one or two blocks of the next power of two. Names are kept with
 * the unindexed rest.
 */
interface Index {
  readonly bySize: Map<number, Map<number | bigint, number[]>>;
  readonly others: number[];
}

const buildIndex = memoized((elements: readonly Element<unknown>[]): Index => {
  const index: Index = { bySize: new Map(), others: [] };
  elements.forEach(({ key: [pattern] }, place) => {
    if (pattern === undefined || !("from" in pattern)) index.others.push(place);
    else addRange(index, pattern, place);
  });
  return index;
});

/** Wide ranges are rounded, and their blocks must not turn out too small. */
const MARGIN = 1.001;

function addRange({ bySize }: Index, range: FilterRange, place: number): void {
  const size = 2 ** Math.ceil(Math.log2(Math.max(1, widthOf(range) * MARGIN)));
  const blocks = cached(bySize, size, () => new Map());
  for (const block of new Set([blockOf(range.from, size), blockOf(range.to, size)])) {
    addTo(blocks, block, place);
  }
}

function blockOf(value: number | bigint, size: number): number | bigint {
  return typeof value === "number" ? Math.floor(value / size) : value / BigInt(size);
}
