import { describe, expect, it } from "vitest";
import { keysOfSchema, lostPaths, optionsOf } from "./shapes.js";

describe("The comparison with a release", () => {
  const was = { result: "proved", phases: [{ hosts: ["a"], seconds: 1 }], gap: { ms: 5 } };

  it.each([
    ["a renamed key", { ...was, phases: [{ nodes: ["a"], seconds: 1 }] }, [".phases[].hosts"]],
    ["a value of another type", { ...was, gap: { ms: "5" } }, [".gap.ms"]],
    ["a missing object once", { result: "proved", phases: was.phases }, [".gap"]],
    ["no new key, empty list or null", { result: "proved", phases: [], gap: null, more: 1 }, []],
  ])("finds %s in a document", (_, now, lost) => {
    expect(lostPaths(was, now)).toEqual(lost);
  });

  it("lists the keys and values of a schema, also behind a reference", () => {
    const kind = { anyOf: [{ const: "a" }, { enum: ["b"] }] };
    const schema = {
      properties: { steps: { items: { $ref: "#/$defs/step" } } },
      $defs: { step: { properties: { kind } } },
    };
    expect([...keysOfSchema(schema)]).toEqual([
      ".steps",
      ".steps[].kind",
      ".steps[].kind=a",
      ".steps[].kind=b",
    ]);
  });

  it("reads both spellings of an option, and its choices", () => {
    const help =
      'Options:\n  -f, --format <name>  the form (choices: "text",\n      "json")\n  --yes  do not ask\n';
    const format = { value: "<", choices: ["text", "json"] };
    expect(Object.fromEntries(optionsOf(help))).toEqual({
      "-f": format,
      "--format": format,
      "--yes": { value: "", choices: [] },
    });
  });
});
