import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { runs } from "../../../test/builders/property-runs.js";
import { renderUci } from "../../../test/writers/uci.js";
import { parseUci, type UciDocument } from "./index.js";

/** Sections without places and without the lines that could not be read. */
function content(document: Pick<UciDocument, "sections">) {
  return document.sections.map(({ type, name, options }) => ({
    type,
    name,
    options: options.map((option) => ({
      name: option.name,
      isList: option.isList,
      values: option.values.map((value) => value.text),
    })),
  }));
}

const source = { file: "f", line: 1, column: 1 };
const name = fc.stringMatching(/^[A-Za-z0-9_]{1,8}$/);
const valueText = fc.string({ unit: "binary" }).map((text) => text.replaceAll("\n", " "));
const value = valueText.map((text) => ({ text, source }));
const option = fc.oneof(
  fc.record({
    name,
    isList: fc.constant(false),
    values: fc.tuple(value.filter(({ text }) => text !== "")),
    source: fc.constant(source),
  }),
  fc.record({
    name,
    isList: fc.constant(true),
    values: fc.array(value, { minLength: 1, maxLength: 4 }),
    source: fc.constant(source),
  }),
);
const section = fc.record({
  type: fc.stringMatching(/^[\x21-\x7e]{1,8}$/),
  name: fc.option(name),
  options: fc.uniqueArray(option, { selector: (one) => one.name, maxLength: 6 }),
  source: fc.constant(source),
});
const sections = fc.uniqueArray(section, {
  selector: (one) => one.name ?? Symbol("anonymous"),
  maxLength: 6,
});

describe("UCI, any input", () => {
  it("reads back what it writes", async () => {
    await fc.assert(
      fc.property(sections, (written) => {
        expect(content(parseUci(renderUci({ sections: written }), "f"))).toEqual(
          content({ sections: written }),
        );
      }),
      { numRuns: runs(1000) },
    );
  });
});
