import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { canonicalJson, sha256Of, sha256OfJson } from "./digest.js";

describe("Canonical JSON", () => {
  it("sorts keys at every depth and leaves out what is undefined", () => {
    expect(canonicalJson({ b: [{ d: 1, c: null }], a: undefined, "": "é\n" })).toBe(
      '{"":"é\\n","b":[{"c":null,"d":1}]}',
    );
  });

  it("means the same value as it was given", async () => {
    await fc.assert(
      fc.property(fc.jsonValue(), (value) => {
        expect(JSON.parse(canonicalJson(value))).toEqual(JSON.parse(JSON.stringify(value)));
      }),
    );
  });

  it("writes each object by its own keys, also where the one before began alike", () => {
    const value = [{ b: { b: 1, c: 2 }, a: 3 }, { b: 4, a: undefined }, { b: undefined }, { 9: 0, 10: 0 }];
    expect(canonicalJson(value)).toBe('[{"a":3,"b":{"b":1,"c":2}},{"b":4},{},{"10":0,"9":0}]');
  });

  it("writes repeated and nested values of one key", () => {
    const list = ["x"];
    const value = [{ a: list }, { a: list }, { a: { a: list } }, { a: 1 }, { a: "1" }, { a: list }];
    expect(canonicalJson(value)).toBe(JSON.stringify(value));
  });

  it("escapes every character as JSON.stringify does", () => {
    const texts = Array.from({ length: 0x10000 }, (_, code) => String.fromCharCode(code));
    expect(texts.filter((text) => canonicalJson(text) !== JSON.stringify(text))).toEqual([]);
  });

  it("has the same digest when it is hashed in chunks", () => {
    const value = Array.from({ length: 5000 }, (_, index) => ({ name: "é😀", index }));
    expect(sha256OfJson(value)).toBe(sha256Of(canonicalJson(value)));
  });

  it("rejects values that JSON cannot represent", () => {
    expect(() => canonicalJson(Number.NaN)).toThrow("JSON has no NaN");
    expect(() => canonicalJson([() => 1])).toThrow("JSON has no function");
  });
});
