import * as fc from "fast-check";
import { expect, it } from "vitest";
import { runs } from "../../../test/builders/property-runs.js";
import { updatedEntries } from "./updated-entries.js";

const name = fc.nat(150).map(String);
const small = fc.array(fc.tuple(name, fc.nat()), { maxLength: 4 }).map((entries) => new Map(entries));
const step = fc.record({ back: fc.nat(2), other: fc.oneof(small, small, fc.nat(5)), isLeft: fc.boolean() });

it("Sets merged in any way have the same entries and order as copies, whatever is merged later.", async () => {
  await fc.assert(
    fc.property(fc.array(step, { minLength: 30, maxLength: 60 }), (steps) => {
      const first: ReadonlyMap<string, number> = new Map(
        Array.from({ length: 62 }, (_, n) => [String(n), n]),
      );
      const start = { piled: first, copied: first };
      const made = [start];
      for (const { back, other, isLeft } of steps) {
        const own = made.at(-1 - back) ?? start;
        const joined =
          typeof other === "number" ? (made.at(-1 - other) ?? start) : { piled: other, copied: other };
        const [left, right] = isLeft ? [own, joined] : [joined, own];
        made.push({
          piled: updatedEntries(left.piled, right.piled),
          copied: new Map([...left.copied, ...right.copied]),
        });
      }
      const names = Array.from({ length: 151 }, (_, n) => String(n));
      const told = (map: ReadonlyMap<string, number>): string =>
        JSON.stringify([
          map.size,
          [...map],
          [...map.keys()],
          [...map.values()],
          names.map((one) => map.get(one)),
        ]);
      for (const { piled, copied } of made) expect(told(piled)).toBe(told(copied));
    }),
    { numRuns: runs(100) },
  );
});
