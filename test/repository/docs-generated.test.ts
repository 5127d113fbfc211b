import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { CHECKS } from "#apply/prepare/index.js";
import { RULES } from "#checks/index.js";
import { caveatSchema } from "#plan/file/index.js";
import { runHere } from "../cli/in-process.js";
import { renderChecks } from "./generated/checks.js";
import { CONTENTS, renderContents } from "./generated/contents.js";
import { renderFaults } from "./generated/faults.js";
import { renderGaps } from "./generated/gaps.js";
import { renderObjections } from "./generated/objections.js";
import { renderOptions } from "./generated/options.js";
import { listEntries, type ManualTag, parseEntries } from "./generated/tagged-entries.js";
import { pages, readPage } from "./markdown.js";
import { ROOT } from "./root.js";
import { shippedFiles } from "./sources.js";

function namesOf(...tags: readonly ManualTag[]): readonly string[] {
  return listEntries(...tags).map(({ name }) => name);
}

/** The source files below a path, without their comments. */
function readCode(start: string): string {
  return shippedFiles()
    .filter((path) => path.startsWith(start))
    .map((path) => readPage(path).replace(/^ *(?:\/\/|\/?\*).*\n/gm, ""))
    .join("\n");
}

describe("The generated pages", () => {
  it.each([
    ["docs/checks.md", renderChecks],
    ["docs/faults.md", renderFaults],
    ["docs/gaps.md", renderGaps],
    ["docs/objections.md", renderObjections],
    ["docs/options.md", renderOptions],
    ["docs/README.md", renderContents],
  ])(
    "are those of the code: if %s is not, run `npm test -- docs-generated --update`",
    async (page, render) => {
      await expect(await render()).toMatchFileSnapshot(join(ROOT, page));
    },
  );

  it("take their entries from tags in comments", () => {
    const source =
      '/**\n * Why.\n *\n * @gap One\n * line.\n * @accept `b:HOST`: Two.\n */\nf("a");\n/** Plain. */';
    expect(parseEntries(source, "x.ts")).toEqual([
      { tag: "gap", name: "a", text: "One\nline.", path: "x.ts" },
      { tag: "accept", name: "b:HOST", text: "Two.", path: "x.ts" },
    ]);
  });

  it("list each page of the manual in its contents", () => {
    const listed = Object.values(CONTENTS).flatMap(Object.keys);
    expect(
      pages()
        .filter((page) => page.startsWith("docs/"))
        .sort(),
    ).toEqual([...listed, "README"].map((page) => `docs/${page}.md`).sort());
  });

  it("have the help of commands below commands", () => {
    expect(readPage("docs/options.md")).toContain("### lab up");
  });

  it("explain each check and give a fix", () => {
    expect(namesOf("check").toSorted()).toEqual(RULES.map(({ name }) => name).sort());
    for (const { text } of listEntries("check")) expect(text).toMatch(/^.{60,}\n\n\*\*Fix:\*\* \S/s);
  });

  it("explain each cause of a gap, kind of caveat and pre-flight check", () => {
    expect(namesOf("gap")).toEqual(readCode("src/plan/file/gaps.ts").match(/(?<=^ +\| ")[a-z-]+/gm));
    expect(namesOf("caveat")).toEqual(caveatSchema.shape.kind.options);
    expect(namesOf("preflight", "preflightWarning").toSorted()).toEqual(
      CHECKS.map(({ name }) => name).sort(),
    );
  });

  it("say of no pre-flight check that it only warns if its code can stop a run", () => {
    for (const { name, path } of listEntries("preflightWarning")) {
      const [, code = ""] = readPage(path).split(`@preflightWarning \`${name}\``);
      expect(code, name).not.toMatch(/\b(?:failed|unanswered)\(|neededBy: (?!null)/);
    }
  });
});

/** The ways in which the code spells the kind of an objection, and the tags that may explain it. */
const SPELLINGS: readonly (readonly [folder: string, kind: RegExp, tags: readonly ManualTag[]])[] = [
  ["src/verdict/", /name: "([a-z][\w-]*)",\s+leadsTo: "\w+",\s+isCheck: true/g, ["accept"]],
  ["src/verdict/", /name: "([a-z][\w-]*)",\s+leadsTo: "\w+",\s+(?:find|why):/g, ["objection"]],
  ["src/verdict/", /\bnamed\(\s*"([a-z-]+)"/g, ["objection", "accept"]],
  ["src/plan/", /\bnamed\(\s*"([a-z-]+)"/g, ["objection"]],
  ["src/plan/", /\bname: `([a-z-]+):\$\{/g, ["accept"]],
  ["src/apply/", /\bnameOf\(\s*"([a-z-]+)"/g, ["accept", "preflight"]],
  ["src/apply/prepare/", /(?:waiver: |return )`([a-z-]+):\$\{/g, ["accept", "preflight"]],
  ["src/commands/check/", /\(`([a-z-]+):\$\{/g, ["accept"]],
];

/** These rows name each objection after its check, or after its flow. */
const NAMED_OTHERWISE = ["new-errors", "unloaded-settings", "silenced-vrrp", "rules-cut-traffic"];

/** The kinds of the names that the entries have. A pre-flight check has those of its objections in its text. */
function listKinds(...tags: readonly ManualTag[]): readonly string[] {
  return listEntries(...tags).flatMap(({ tag, name, text }) =>
    tag === "preflight"
      ? (text.match(/(?<=\(`)[a-z-]+(?=:)/g) ?? [])
      : (name.match(/^[a-z][a-z\d-]+(?=:|$)/) ?? []),
  );
}

describe("The page of objections", () => {
  it.each(SPELLINGS)("has each kind in %s (%#)", (folder, pattern, tags) => {
    const kinds = [...readCode(folder).matchAll(pattern)].map(([, kind = ""]) => kind);
    const known = [...listKinds(...tags), ...NAMED_OTHERWISE];
    expect(kinds).not.toEqual([]);
    expect(kinds.filter((kind) => !known.includes(kind))).toEqual([]);
  });

  it("has no kind that the code has lost", () => {
    const spelt = new Set(readCode("src/").match(/(?<=["`])[a-z\d-]+(?=[":])/g));
    expect(listKinds("accept", "objection", "preflight").filter((kind) => !spelt.has(kind))).toEqual([]);
  });
});

it.each([
  ["apply", "--change --check --yes --guarded --accept --help"],
  ["plan", "--change --output --verbose --guarded --accept --help"],
  ["rollback", "--yes --accept --force --as-change --help"],
])("The help of `%s` starts with the options of an ordinary run, on one screen", async (command, options) => {
  const { stdout } = await runHere(ROOT, [command, "--help"]);
  const [first = ""] = /^.*?^Options:\n.*?(?=\n\n)/ms.exec(stdout) ?? [];
  expect(first.match(/(?<=^ {2}(?:-\w, )?)--[\w-]+/gm)?.join(" ")).toBe(options);
  expect(first.split("\n").length).toBeLessThanOrEqual(24);
});
