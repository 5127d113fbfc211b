import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import * as library from "#commands/index.js";
import { sections } from "./markdown.js";
import { ROOT } from "./root.js";

const read = (path: string): string => readFileSync(join(ROOT, path), "utf8");
const named = namedExports(sections("docs/scripting.md").get("library") ?? "");

it("The library exports exactly the functions that its page names", () => {
  expect(Object.keys(library).sort()).toEqual(named.functions);
});

it("The library exports exactly the types that its page names", () => {
  const lists = read("src/commands/index.ts").matchAll(/^export (?:type )?\{([^}]*)\}/gm);
  const all = [...lists].flatMap(([, list = ""]) => list.match(/\w+(?=\s*(?:,|$))/g) ?? []);
  expect(all.filter((name) => !(name in library)).sort()).toEqual(named.types);
});

/** A function is shown as a call, or is in a list of names that starts an item or follows "declarations for". A type is capitalised. */
function namedExports(page: string): Readonly<Record<"functions" | "types", readonly string[]>> {
  const prose = page.replace(/^```.*?^```/gms, "");
  const lists = prose.match(/^- `\w+`(?:(?:,| and) `\w+`)+|declarations for [^.]*/gm) ?? [];
  const listed = lists.flatMap((list) => list.replace(/\([^)]*\)/g, "").match(/(?<=`)\w+(?=`)/g) ?? []);
  const called = prose.match(/(?<=`)\w+(?=\()/g) ?? [];
  const types = prose.match(/(?<=`)[A-Z][a-z]\w+(?=`)/g) ?? [];
  return { functions: [...new Set([...called, ...listed])].sort(), types: [...new Set(types)].sort() };
}
