import { existsSync } from "node:fs";
import { dirname, join } from "node:path";
import ts from "@typescript/typescript6";
import { describe, expect, it } from "vitest";
import { fences, readPage } from "./markdown.js";
import { ROOT } from "./root.js";
import { shippedFiles } from "./sources.js";

const PAGE = readPage("ARCHITECTURE.md");

/** Each import as the directories of both files. An index.ts only re-exports its own directory. */
const IMPORTS = shippedFiles()
  .filter((file) => !file.endsWith("/index.ts"))
  .flatMap((file) =>
    ts
      .preProcessFile(readPage(file))
      .importedFiles.filter(({ fileName }) => /^[.#]/.test(fileName))
      .map(({ fileName }) =>
        fileName.startsWith("#") ? `src/${fileName.slice(1)}` : join(dirname(file), fileName),
      )
      .map((target) => [foldersOf(file), foldersOf(target)] as const),
  );

function foldersOf(file: string): readonly string[] {
  return file.split("/").slice(1, -1);
}

/** Arrows between siblings; a directory's files count as a sibling of its subdirectories. */
function arrows(): readonly (readonly string[])[] {
  return IMPORTS.filter(([from, to]) => from.join() !== to.join()).map(([from, to]) => {
    const depth = [...from, "."].findIndex((name, at) => name !== to[at]);
    return [from, to].map((path) => [...path, "."].slice(0, depth + 1).join("/"));
  });
}

/** The arrows that remain after repeatedly removing those that start or end a path. */
function circles(all: readonly (readonly string[])[]): readonly string[] {
  const [starts, ends] = [new Set(all.map(([from]) => from)), new Set(all.map(([, to]) => to))];
  const inner = all.filter(([from, to]) => ends.has(from) && starts.has(to));
  return inner.length < all.length ? circles(inner) : [...new Set(all.map((arrow) => arrow.join(" > ")))];
}

describe("The architecture", () => {
  it("has no cycle between directories, at any depth", () => {
    expect(circles(arrows())).toEqual([]);
    expect(circles([...arrows(), ["model", "formats"]])).toContain("formats > model");
  });

  it("is drawn with every import pointing down", () => {
    const rows = fences("ARCHITECTURE.md")[0]?.lines ?? [];
    const rowOf = (folder = ""): number => rows.findIndex((row) => row.split(" ").includes(folder));
    const wrong = IMPORTS.filter(
      ([[from], [to]]) => from !== to && (rowOf(from) < 0 || rowOf(from) >= rowOf(to)),
    );
    expect(wrong).toEqual([]);
  });

  it("gives each directory a purpose, or the index.ts above it does", () => {
    const items = PAGE.split(/^- /m);
    const missing = shippedFiles()
      .map(foldersOf)
      .filter(([top, ...below]) => {
        const item = items.find((each) => each.startsWith(`\`${top}\`: `));
        const indexes = [`src/${top}/index.ts`, `src/${top}/${below[0]}/index.ts`];
        const text = [item, ...indexes.filter((path) => existsSync(join(ROOT, path))).map(readPage)].join();
        return (
          item === undefined || (top !== "commands" && below.some((name) => !text.includes(`\`${name}\``)))
        );
      });
    expect(missing).toEqual([]);
  });

  it.each(["ARCHITECTURE.md", "CONTRIBUTING.md"])("%s names only files that exist", (page) => {
    const paths = readPage(page).match(/(?<=`)[a-z-]+\/[a-z\d/.-]*(?=`)/g) ?? [];
    expect(paths.length).toBeGreaterThan(10);
    expect(paths.filter((path) => !["", "src"].some((top) => existsSync(join(ROOT, top, path))))).toEqual([]);
  });
});
