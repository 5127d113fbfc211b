import * as fc from "fast-check";
import { expect, it } from "vitest";
import { runs } from "../../../test/builders/property-runs.js";
import { jsonBatches } from "./json-batches.js";

function elementsOf(texts: Iterable<string>): unknown {
  try {
    return [...texts].flatMap((text) => JSON.parse(text));
  } catch {
    return "no JSON";
  }
}

const value = fc.oneof(fc.jsonValue({ maxDepth: 2 }), fc.constantFrom('",]', "\\", "},{"));
const damage = fc.tuple(fc.nat(), fc.nat(1), fc.constantFrom("", "", ",", "]", "[", "}", '"', ",1]", " "));

it("Batches contain the elements of a list, and one is invalid JSON if and only if the text is.", async () => {
  await fc.assert(
    fc.property(
      fc.array(value, { minLength: 2 }),
      fc.nat(1),
      damage,
      (list, indent, [place, gone, added]) => {
        const whole = JSON.stringify(list, null, indent);
        expect([...jsonBatches(whole, 1)]).toHaveLength(list.length);
        const at = place % (whole.length + 1);
        const text = whole.slice(0, at) + added + whole.slice(at + gone);
        expect(elementsOf(jsonBatches(text, 1))).toEqual(elementsOf([text]));
      },
    ),
    { numRuns: runs(3000) },
  );
});
