import { expect, it } from "vitest";
import { readHostProgram } from "./host-program.js";

it("No part of the host program replaces a function of another", () => {
  const own = readHostProgram().text.replaceAll(/<<'END_OF_SCRIPT'[\s\S]*?^END_OF_SCRIPT$/gm, "");
  const names: readonly string[] = own.match(/^\w+(?=\(\))/gm) ?? [];
  expect(names).toContain("run_line");
  expect(names.filter((name, index) => names.indexOf(name) !== index)).toEqual([]);
});
