import { describe, expect, it } from "vitest";
import { scanJson } from "./json-position.js";

describe("A scan of JSON", () => {
  it("finds a value by its path, and the first key that one object has twice", () => {
    const text = '[{"a": 1}, {"a": [0, {}], "b": {"a": 2}, "\\u0062": 3}]';
    expect(scanJson(text, [1, "a", 1])).toEqual({
      errorAt: null,
      foundAt: text.indexOf("{}"),
      duplicate: { key: "b", offset: text.indexOf('"\\u') },
      unreadableAt: null,
    });
  });

  it.each([
    ["a cut-off string", '["abc', 5],
    ["a comment", "[1 /* a */]", 3],
    ["a last comma", "[1,]", 3],
    ["more levels than the stack", "[".repeat(1e6), 500],
  ])("stops at %s", (_, text, offset) => {
    expect(scanJson(text, []).errorAt).toBe(offset);
  });
});
