import { readdirSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { brokenLinks, readPage } from "./markdown.js";
import { ROOT } from "./root.js";
import { filesBelow } from "./sources.js";

it("The README of the tests has one row for each folder", () => {
  const entries = readdirSync(join(ROOT, "test"), { withFileTypes: true });
  const folders = entries.filter((entry) => entry.isDirectory()).map(({ name }) => name);
  const rows = readPage("test/README.md").match(/(?<=^\| `)[a-z\d-]+(?=` \|)/gm) ?? [];
  expect(rows.toSorted()).toEqual(folders.toSorted());
});

it("The READMEs of the tests link only to what exists", () => {
  const readmes = filesBelow("test").filter((path) => /^test\/(?:[^/]+\/)?README\.md$/.test(path));
  expect(readmes.flatMap((page) => brokenLinks(page))).toEqual([]);
});
