import * as fc from "fast-check";
import { expect, it } from "vitest";
import { runs } from "../../../../test/builders/property-runs.js";
import { indexConditions } from "./range-index.js";

it.each([Number, BigInt])(
  "An index finds each item whose conditions are met, once and in order (%#)",
  async (convert) => {
    const range = fc
      .tuple(fc.nat(40), fc.nat(20))
      .map(([from, more]) => ({ from: convert(from), to: convert(from + more) }));
    const condition = fc.record({
      field: fc.constantFrom("a", "b"),
      ranges: fc.array(range, { maxLength: 3 }),
    });
    const packet = fc.record({ a: fc.nat(60), b: fc.nat(60) });
    await fc.assert(
      fc.property(fc.array(fc.array(condition, { maxLength: 3 })), packet, (items, values) => {
        const isMet = (place: number) =>
          items[place]?.every(({ field, ranges }) =>
            ranges.some(({ from, to }) => from <= values[field] && values[field] <= to),
          );
        const found = indexConditions(items)((field) => [convert(values[field])]);
        expect(found.filter(isMet)).toEqual([...items.keys()].filter(isMet));
      }),
      { numRuns: runs(200) },
    );
  },
);

it("An index uses the condition that tells the items apart", () => {
  const only = (field: string, value: number) => ({ field, ranges: [{ from: value, to: value }] });
  const find = indexConditions([1, 2, 3].map((port) => [only("address", 2), only("port", port)]));
  expect(find(() => [2])).toEqual([1]);
});
