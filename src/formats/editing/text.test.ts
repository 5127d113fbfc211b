import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { runs } from "../../../test/builders/property-runs.js";
import { applySplices, insertLines, lineAt, offsetOf, removeLines, replaceAt } from "./text.js";

const PATH = "f";

describe("Splices of a text", () => {
  it.each([
    {
      name: "in the middle, with the line break of the file",
      text: "a\r\nb\r\n",
      behind: 1,
      result: "a\r\nx\r\nb\r\n",
    },
    { name: "at the beginning", text: "a\nb\n", behind: 0, result: "x\na\nb\n" },
    {
      name: "behind a last line without a break, which stays without",
      text: "a\nb",
      behind: 2,
      result: "a\nb\nx",
    },
    { name: "into an empty text", text: "", behind: 0, result: "x\n" },
  ])("insert lines $name", ({ text, behind, result }) => {
    expect(applySplices(text, insertLines({ path: PATH, text }, behind, ["x"]))).toBe(result);
  });

  it("take whole lines out and leave the others as they are", () => {
    const text = "a\r\nb\nc\r\nd";
    expect(applySplices(text, removeLines({ path: PATH, text }, 2, 3))).toBe("a\r\nd");
    expect(removeLines({ path: PATH, text }, 4, 5)).toEqual([]);
  });

  it("replace only the text at the given location", () => {
    const place = { file: PATH, line: 2, column: 3 };
    expect(replaceAt("a\nb cd", place, { before: "cd", after: "x" })).toEqual([
      { path: PATH, start: 4, end: 6, text: "x" },
    ]);
    expect(replaceAt("a\nb cd", place, { before: "ce", after: "x" })).toEqual([]);
    expect(replaceAt("a\nb", { ...place, line: 3 }, { before: "b", after: "x" })).toEqual([]);
  });

  it("are refused if two overlap, and keep their order at the same position", () => {
    const splice = (start: number, end: number, text: string) => ({ path: PATH, start, end, text });
    expect(applySplices("abcd", [splice(0, 2, ""), splice(1, 3, "")])).toBeNull();
    expect(applySplices("abcd", [splice(3, 5, "")])).toBeNull();
    expect(applySplices("abcd", [splice(2, 2, "x"), splice(2, 2, "y"), splice(0, 1, "z")])).toBe("zbxycd");
  });

  it("find the line of every offset", async () => {
    const texts = fc
      .array(fc.constantFrom("a", "bc", "\n", "\r\n", ""), { maxLength: 12 })
      .map((parts) => parts.join(""));
    await fc.assert(
      fc.property(texts, fc.nat(40), (text, at) => {
        const offset = Math.min(at, text.length);
        const before = text.slice(0, offset).split("\n");
        const place = { line: before.length, column: (before.at(-1) ?? "").length + 1 };
        expect(offsetOf(text, place)).toBe(offset);
        const line = lineAt(text, place.line);
        expect(line?.text).toBe((text.split("\n")[place.line - 1] ?? "").replace(/\r$/, ""));
      }),
      { numRuns: runs(500) },
    );
  });
});
