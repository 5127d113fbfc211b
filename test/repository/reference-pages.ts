import { parse } from "yaml";
import type { z } from "zod";
import { changeSchema } from "#formats/change/index.js";
import { inlineYaml } from "#formats/document/index.js";
import { fleetSchema } from "#formats/fleet/index.js";
import { breakLines } from "#model/text/index.js";
import { type Fence, fences, readPage } from "./markdown.js";
import { listKeys, type SchemaKey, valuesAt } from "./schema-keys.js";

/** A page that has an entry for each key at the top of a document, and for each key of the document's main part. */
export interface ReferencePage {
  readonly page: string;
  readonly schema: z.ZodType;
  /** The path of that part. */
  readonly main: readonly string[];
}

export const CHANGE_PAGE: ReferencePage = {
  page: "docs/change-file.md",
  schema: changeSchema,
  main: ["changes", "[]"],
};

export const FLEET_PAGE: ReferencePage = {
  page: "docs/fleet.md",
  schema: fleetSchema,
  main: ["hosts", "*"],
};

const COLUMNS = 120;

/** The heading of an entry, and the list below it. */
const ENTRY = /^### `(.+)`\n\n(?:.+\n)+/gm;
const TABLE = /^\| Key \| Type \| Example \|\n(?:.+\n)+/m;

/** The page with the list of each entry, and its table of keys, written anew from the schema. The rest stays. */
export function renderPage(reference: ReferencePage): string {
  const keys = listKeys(reference.schema);
  const renderEntry = (_: string, name: string): string => {
    const own = keys.filter((key) => pathInEntry(key, reference)[0] === name);
    return `### \`${name}\`\n\n${own.map((key) => `${renderKey(key, reference)}\n`).join("")}`;
  };
  return readPage(reference.page)
    .replace(ENTRY, renderEntry)
    .replace(TABLE, () => renderTable(reference));
}

/** The names of the entries that a page has, in its order. */
export function listEntries({ page }: ReferencePage): readonly string[] {
  return [...readPage(page).matchAll(ENTRY)].map(([, name = ""]) => name);
}

/** A key's path from the key whose entry it is in. */
export function pathInEntry({ path }: SchemaKey, { main }: ReferencePage): readonly string[] {
  return path.length > main.length && path[0] === main[0] ? path.slice(main.length) : path;
}

function renderKey(key: SchemaKey, reference: ReferencePage): string {
  const name = pathInEntry(key, reference).join(".").replaceAll(".[]", "[]");
  const need = key.isRequired ? "required" : "optional";
  const facts = `${key.type}; ${key.fallback === undefined ? need : `default: ${key.fallback}`}`;
  return breakLines(`- \`${name}\` (${facts}): ${key.description}`, COLUMNS, 2);
}

function renderTable(reference: ReferencePage): string {
  const keys = listKeys(reference.schema).filter(({ path }) => path.length === reference.main.length + 1);
  const rows = listEntries(reference).flatMap((name) => {
    const key = keys.find(({ path }) => path.join() === [...reference.main, name].join());
    if (key === undefined) return [];
    const [value] = listExamples(reference)
      .filter(({ entry }) => entry === name)
      .flatMap(({ document }) => valuesAt(document, key.path));
    const isShort = inlineYaml(value).length < COLUMNS / 2;
    const example = isShort ? `\`${inlineYaml(value)}\`` : "see its entry";
    return `| [\`${name}\`](#${name.toLowerCase()}) | ${key.type} | ${example} |\n`;
  });
  return `| Key | Type | Example |\n|---|---|---|\n${rows.join("")}`;
}

/** A block of YAML on a page. */
export interface PageExample extends Fence {
  /** The key of the last entry above it; empty at the top. */
  readonly entry: string;
  /** A list is taken for the `changes` of a change file. */
  readonly document: object;
}

/** The examples of a page, in its order. */
export function listExamples({ page }: ReferencePage): readonly PageExample[] {
  const lines = readPage(page).split("\n");
  return fences(page)
    .filter(({ language }) => language === "yaml")
    .map((fence) => {
      const heading = lines.slice(0, fence.line).findLast((line) => line.startsWith("### "));
      const value = parse(fence.lines.join("\n"));
      const document = Array.isArray(value) ? { version: 1, changes: value } : value;
      return { ...fence, entry: heading?.slice("### `".length, -1) ?? "", document };
    });
}
