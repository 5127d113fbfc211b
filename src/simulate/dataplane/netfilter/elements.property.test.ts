import * as fc from "fast-check";
import { expect, it } from "vitest";
import { runs } from "../../../../test/builders/property-runs.js";
import { findElement } from "./elements.js";

it("The index of a set finds the same element as a linear search", async () => {
  const value = fc.oneof(fc.nat(300), fc.nat(0xffffffff));
  const range = fc
    .tuple(value, fc.oneof(fc.nat(9), value))
    .map(([from, more]) => ({ from, to: Math.min(from + more, 0xffffffff) }));
  await fc.assert(
    fc.property(fc.array(range, { minLength: 17, maxLength: 40 }), value, (ranges, asked) => {
      const found = findElement(
        ranges.map((each, place) => ({ key: [each], value: place })),
        [asked],
      );
      expect(found?.value ?? -1).toBe(ranges.findIndex(({ from, to }) => from <= asked && asked <= to));
    }),
    { numRuns: runs(500) },
  );
});
