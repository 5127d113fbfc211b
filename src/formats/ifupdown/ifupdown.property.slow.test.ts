import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { matchesGlob } from "#formats/reading/index.js";
import { runs } from "../../../test/builders/property-runs.js";
import { IFUPDOWN } from "../../../test/contract/formats/ifupdown.js";
import { describeReader } from "../../../test/contract/reader-contract.js";
import { renderInterfaces } from "../../../test/writers/ifupdown.js";
import { parseInterfaces, readIfupdown, type Stanza } from "./index.js";

const source = { file: "f", line: 1, column: 1 };
const word = fc.stringMatching(/^[A-Za-z0-9_.:-]{1,8}$/).filter((text) => text !== "inherits");
const placed = word.map((text) => ({ text, source }));
const RESERVED = /^(?:iface|auto|mapping|source|source-directory|no-auto-down|no-scripts|allow-.*)$/;
const option = fc.record({
  name: placed.filter(({ text }) => !RESERVED.test(text)),
  value: fc.string({ unit: "binary" }).map((text) => ({
    text: text
      .replaceAll("\n", " ")
      .trim()
      .replace(/[\\\r]+$/, "x"),
    source,
  })),
});
const options = fc.array(option, { maxLength: 5 });
const head = fc.oneof(
  fc.record({ family: fc.constantFrom("inet", "inet6"), method: word }),
  fc.constant({ family: null, method: null }),
);
const stanza: fc.Arbitrary<Stanza> = fc.oneof(
  fc.record({
    kind: fc.constant("names" as const),
    keyword: fc.constantFrom("auto", "allow-hotplug", "no-auto-down"),
    names: fc.array(placed, { minLength: 1, maxLength: 3 }),
    source: fc.constant(source),
  }),
  fc.record({
    kind: fc.constant("source" as const),
    isDirectory: fc.boolean(),
    pattern: placed,
    source: fc.constant(source),
  }),
  fc.record({
    kind: fc.constant("mapping" as const),
    names: fc.array(placed, { minLength: 1, maxLength: 2 }),
    options,
    source: fc.constant(source),
  }),
  fc
    .record({
      kind: fc.constant("iface" as const),
      name: placed,
      inherits: fc.option(word),
      options,
      source: fc.constant(source),
      head,
    })
    .map(({ head: { family, method }, ...rest }) => ({ ...rest, family, method })),
);

function withoutPlaces(value: unknown): unknown {
  return JSON.parse(JSON.stringify(value, (key, inner: unknown) => (key === "source" ? undefined : inner)));
}

describe("ifupdown, any input", () => {
  it("reads back what it writes", async () => {
    await fc.assert(
      fc.property(fc.array(stanza, { maxLength: 6 }), (stanzas) => {
        expect(withoutPlaces(parseInterfaces(renderInterfaces({ stanzas }), "f").stanzas)).toEqual(
          withoutPlaces(stanzas),
        );
      }),
      { numRuns: runs(1000) },
    );
  });

  it("matches patterns as a search through all splits would", async () => {
    const slow = (pattern: string, path: string): boolean => {
      if (pattern === "") return path === "";
      if (pattern.startsWith("*"))
        return (
          slow(pattern.slice(1), path) ||
          (path !== "" && !path.startsWith("/") && slow(pattern, path.slice(1)))
        );
      return (
        path !== "" &&
        (pattern[0] === path[0] || (pattern[0] === "?" && path[0] !== "/")) &&
        slow(pattern.slice(1), path.slice(1))
      );
    };
    const text = fc.stringMatching(/^[ab/]{0,8}$/);
    await fc.assert(
      fc.property(
        fc.stringMatching(/^[ab/*?]{0,6}$/),
        text,
        (pattern, path) => matchesGlob(pattern, path) === slow(pattern, path),
      ),
      { numRuns: runs(5000) },
    );
  });
});

for (const flavour of ["ifupdown", "ifupdown2"] as const)
  describeReader({
    ...IFUPDOWN.reader,
    name: `ifupdown (${flavour})`,
    read: (tree, path) => readIfupdown(tree, path, flavour),
    heavy: [],
  });
