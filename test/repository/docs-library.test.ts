import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import * as library from "#commands/index.js";
import { namedExports } from "../released/library-page.js";
import { ROOT } from "./root.js";

const read = (path: string): string => readFileSync(join(ROOT, path), "utf8");
const named = namedExports(read("docs/library.md"));

it("The library exports exactly the functions that its page names", () => {
  expect(Object.keys(library).sort()).toEqual(named.functions);
});

it("The library exports exactly the types that its page names", () => {
  const lists = read("src/commands/index.ts").matchAll(/^export (?:type )?\{([^}]*)\}/gm);
  const all = [...lists].flatMap(([, list = ""]) => list.match(/\w+(?=\s*(?:,|$))/g) ?? []);
  expect(all.filter((name) => !(name in library)).sort()).toEqual(named.types);
});
