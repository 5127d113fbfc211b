import { describe, expect, it } from "vitest";
import { fences, pages, readPage } from "./markdown.js";

const MAX_COLUMNS = 120;

/** The lines of a page that the program printed: a page cannot break them. */
function output(page: string): readonly string[] {
  return fences(page)
    .filter(({ language }) => language === "console" || language === "text")
    .flatMap(({ lines }) => lines.filter((line) => !line.startsWith("$ ")));
}

describe("The documentation", () => {
  it.each(pages())("%s has no line of more than 120 characters, except output of the program", (page) => {
    const printed = new Set(output(page));
    const lines = readPage(page).split("\n");
    expect(lines.filter((line) => line.length > MAX_COLUMNS && !printed.has(line))).toEqual([]);
  });

  it("names no source file in the manual: the installed package has none", () => {
    const manual = pages().filter((page) => page !== "ARCHITECTURE.md" && page !== "CONTRIBUTING.md");
    expect(manual.filter((page) => /(?<![\w/])src\//.test(readPage(page)))).toEqual([]);
  });
});
