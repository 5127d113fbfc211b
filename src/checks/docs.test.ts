import { readdirSync, readFileSync } from "node:fs";
import { describe, expect, it } from "vitest";
import { RULES } from "./index.js";

const FOLDER = new URL("../../docs/checks/", import.meta.url);

function page(name: string): string {
  return readFileSync(new URL(name, FOLDER), "utf8");
}

describe("docs/checks", () => {
  it("has a page for each rule and no other", () => {
    const pages = readdirSync(FOLDER).filter((name) => name !== "README.md");
    expect(pages.sort()).toEqual(RULES.map((rule) => `${rule.name}.md`).sort());
  });

  it("has a row for each rule and no other", () => {
    const rows = RULES.map(({ name, title }) => `| [\`${name}\`](${name}.md) | ${title} |`);
    expect(
      page("README.md")
        .match(/^\| \[`.*$/gm)
        ?.sort(),
    ).toEqual(rows.sort());
  });

  it.each(RULES.map(({ name }) => name))("explains %s and gives a fix", (name) => {
    expect(page(`${name}.md`)).toMatch(new RegExp(`^# ${name}\\n\\n.{80,}\\n\\n\\*\\*Fix:\\*\\* \\S`, "s"));
  });
});

describe("The rules", () => {
  it("have unique kebab-case names, and explanations in full sentences", () => {
    expect(new Set(RULES.map((rule) => rule.name)).size).toBe(RULES.length);
    for (const { name, title, explanation } of RULES) {
      expect(name).toMatch(/^[a-z]+(?:-[a-z\d]+)*$/);
      expect(title).toMatch(/^\S.*[^.]$/);
      expect(explanation).toMatch(/^.{80,}\.$/);
    }
  });
});
