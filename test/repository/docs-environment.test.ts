import { expect, it } from "vitest";
import { readPage } from "./markdown.js";
import { filesBelow, shippedFiles } from "./sources.js";

function listVariables(paths: readonly string[]): readonly string[] {
  return [...new Set(paths.flatMap((path) => readPage(path).match(/\bPOINTSMAN_[A-Z_]+/g) ?? []))].sort();
}

it("The manual lists exactly the POINTSMAN_ variables that the program and its scripts name", () => {
  const scripts = filesBelow("host").filter((path) => path.endsWith(".sh"));
  expect(listVariables(["docs/scripting.md"])).toEqual(listVariables([...shippedFiles(), ...scripts]));
});
