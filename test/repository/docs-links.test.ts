import { existsSync, readdirSync } from "node:fs";
import { dirname, join } from "node:path";
import { describe, expect, it } from "vitest";
import { anchors, brokenLinks, fences, pages, readPage } from "./markdown.js";
import { ROOT } from "./root.js";
import { filesBelow } from "./sources.js";

/** All files of the repository, without what git, npm and the build keep in it. */
const FILES = readdirSync(ROOT, { withFileTypes: true })
  .filter(({ name }) => !/^(?:\.git|node_modules|dist(?:-.*)?|coverage)$/.test(name))
  .flatMap((entry) => (entry.isDirectory() ? filesBelow(entry.name) : entry.name));

describe("The documentation", () => {
  it.each(pages())("%s exists and each of its links leads somewhere", (page) => {
    expect(brokenLinks(page)).toEqual([]);
  });

  it("shows the library example as it is run", () => {
    const shown = fences("docs/scripting.md").find(({ language }) => language === "js");
    expect(shown?.lines.join("\n")).toBe(readPage("examples/library/review.mjs").trimEnd());
  });
});

describe("Outside the manual", () => {
  it("each link of a Markdown file leads somewhere", () => {
    const manual = new Set(pages());
    const others = FILES.filter((path) => path.endsWith(".md") && !manual.has(path));
    expect(others).toContain("host/README.md");
    expect(others.flatMap((page) => brokenLinks(page))).toEqual([]);
  });

  it("each page and section that a comment names exists", () => {
    const named = FILES.filter((path) => /\.(?:[cm]?js|ts|sh|ya?ml|nix|py)$/.test(path)).flatMap((path) =>
      pagesInComments(readPage(path)).map((target) => ({ path, target })),
    );
    expect(named.length).toBeGreaterThan(10);
    expect(named.filter(({ target }) => !isInManual(target))).toEqual([]);
  });

  it("a missing page or section is found in each kind of comment, and code is left alone", () => {
    const [page, section, gone] = ["docs/tutorial.md", "docs/tutorial.md#none", "docs/none.md"];
    const text = [`/** See ${page}. */`, `x(); // ${section}`, `# (${gone})`, `read("${gone}");`].join("\n");
    expect(pagesInComments(text)).toEqual([page, section, gone]);
    expect([page, section, gone].map(isInManual)).toEqual([true, false, false]);
  });

  it("each source file that a README in src/ names exists", () => {
    const readmes = FILES.filter((path) => /^src\/.*README\.md$/.test(path));
    const missing = readmes.flatMap((page) =>
      (readPage(page).match(/(?<=`)[\w./-]+\.(?:ts|sh)(?=`)/g) ?? [])
        .filter((name) => ![dirname(page), "."].some((from) => existsSync(join(ROOT, from, name))))
        .map((name) => `${page}: ${name}`),
    );
    expect(missing).toEqual([]);
  });
});

/** The pages of the manual that the comments of a source file name, each with its anchor if it has one. */
function pagesInComments(text: string): readonly string[] {
  const comments = text.match(/(?:^\s*\*|(?:^|\s)(?:\/[/*]|#)).*/gm) ?? [];
  return comments.flatMap((line) => line.match(/(?<![\w/])docs\/[\w/-]+\.md(?:#[\w-]+)?/g) ?? []);
}

function isInManual(target: string): boolean {
  const [page = "", anchor] = target.split("#");
  return existsSync(join(ROOT, page)) && (anchor === undefined || anchors(page).has(anchor));
}
