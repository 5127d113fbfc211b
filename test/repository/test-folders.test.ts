import { readdirSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { readPage } from "./markdown.js";
import { ROOT } from "./root.js";

it("The README of the tests has one row for each folder", () => {
  const entries = readdirSync(join(ROOT, "test"), { withFileTypes: true });
  const folders = entries.filter((entry) => entry.isDirectory()).map(({ name }) => name);
  const rows = readPage("test/README.md").match(/(?<=^\| `)[a-z\d-]+(?=` \|)/gm) ?? [];
  expect(rows.toSorted()).toEqual(folders.toSorted());
});
