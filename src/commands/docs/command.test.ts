import { describe, expect, it } from "vitest";
import { TOPICS } from "#model/index.js";
import { PLAIN } from "#output/results/index.js";
import { orFail } from "#output/terminal/index.js";
import { runHere } from "../../../test/cli/in-process.js";
import { readPage } from "../../../test/repository/markdown.js";
import { ROOT } from "../../../test/repository/root.js";
import { filesBelow, shippedFiles } from "../../../test/repository/sources.js";
import { listPages, listTopics, readManual } from "./manual.js";
import { renderExcerpts } from "./render-excerpt.js";

function findDeadCommands(text: string): readonly string[] {
  const named = new Set(text.match(/(?<=pointsman docs )[\w/-]+(?: [\w-]+)?/g));
  expect(named.size).toBeGreaterThan(5);
  return [...named].filter((words) => !readManual(...words.split(" ")).ok);
}

function pagesOf(topic: string): readonly string[] {
  return orFail(readManual(topic)).map(({ page }) => page);
}

describe("`pointsman docs`", () => {
  it("has exactly one entry for each topic of a message", () => {
    for (const topic of TOPICS) {
      const blocks = orFail(readManual(topic)).flatMap((excerpt) => excerpt.blocks);
      expect(
        blocks.filter((block) => block.startsWith("#")),
        topic,
      ).toHaveLength(1);
    }
  });

  it.each([
    [["the-run-was-left"], "### The run was interrupted\n"],
    [["loop"], "## loop\n"],
    [["apply", "roll-back"], "## Roll back"],
    [["addresses-arp-and-interfaces", "link-down"], "### link-down\n"],
    [[], "] pointsman docs tutorial\n"],
  ])("prints %j", async (words, text) => {
    const { code, stdout } = await runHere(ROOT, ["docs", ...words]);
    expect([code, stdout]).toEqual([0, expect.stringContaining(text)]);
  });

  it.each([
    ["duplicate-address", "checks"],
    ["the-login-is-refused", "troubleshooting"],
    ["exit-codes", "verdicts"],
    ["library", "scripting"],
  ])("finds `%s`, which 0.4.0 names, in the page `%s`", (topic, page) => {
    expect(pagesOf(topic)).toContain(page);
  });

  it("prefers a page to sections of the same name", () => {
    expect(readManual("options", "apply").ok).toBe(true);
    expect(pagesOf("apply")).toEqual(["apply"]);
  });

  it("prints each section that has the name, and says where it is from", async () => {
    const { stdout } = await runHere(ROOT, ["docs", "duplicate-mac"]);
    expect(stdout.match(/^(?:From|#).*/gm)).toEqual([
      "From `pointsman docs checks`:",
      "## duplicate-mac",
      "From `pointsman docs faults`:",
      "### duplicate-mac",
    ]);
  });

  it.each([["nothing"], ["../README"], ["apply", "nothing"], ["loop", "black-hole"]])(
    "refuses %s",
    async (...words) => {
      expect(await runHere(ROOT, ["docs", ...words])).toMatchObject({ code: 64, stdout: "" });
    },
  );

  it("offers pages and sections, each once", () => {
    expect(listTopics().filter((topic) => /^(?:checks|duplicate-mac)$/.test(topic))).toEqual([
      "checks",
      "duplicate-mac",
    ]);
  });

  it("wraps prose, keeps code, and turns links into commands", () => {
    const code = "```sh\n# a comment that is longer than a line\n\necho '[a](b)'\n```";
    const blocks = ["Read\n[this](apply.md#roll-back) and [that](#proof) before you start.", code];
    expect(renderExcerpts([{ page: "limits", blocks }], { ...PLAIN, columns: 30 })).toBe(
      `Read this [1] and that [2]\nbefore you start.\n\n${code}\n\n[1] pointsman docs apply roll-back\n[2] pointsman docs limits proof\n`,
    );
  });

  it("can follow each of its footnotes", () => {
    const texts = listPages().map((page) => renderExcerpts(orFail(readManual(page)), PLAIN));
    expect(findDeadCommands(texts.flatMap((text) => text.match(/^\[\d+\] .*/gm) ?? []).join("\n"))).toEqual(
      [],
    );
  });

  it("has all that messages, help, schemas and the files for hosts name", () => {
    const code = shippedFiles()
      .map((path) => readPage(path).replace(/^ *(?:\/\/|\/?\*).*/gm, ""))
      .join("\n");
    const files = ["host", "schemas", "deploy"].flatMap(filesBelow).map(readPage).join("\n");
    expect(findDeadCommands(`${code}\n${files}`)).toEqual([]);
    // A message names a command, because its reader does not know where the package is.
    expect(code.match(/docs\/[\w/-]+\.md/g)).toBeNull();
    const paths = files.match(/(?<![\w/-])docs\/[\w/-]+(?:\.md)?/g) ?? [];
    expect(paths.filter((path) => readPage(path) === "")).toEqual([]);
  });
});
