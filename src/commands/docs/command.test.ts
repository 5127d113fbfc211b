import { describe, expect, it } from "vitest";
import { TOPICS } from "#model/index.js";
import { PLAIN } from "#output/results/index.js";
import { orFail } from "#output/terminal/index.js";
import { runHere } from "../../../test/cli/in-process.js";
import { readPage } from "../../../test/repository/markdown.js";
import { ROOT } from "../../../test/repository/root.js";
import { filesBelow } from "../../../test/repository/sources.js";
import { listPages, readManual } from "./manual.js";
import { renderExcerpt } from "./render-excerpt.js";

function findDeadCommands(text: string): readonly string[] {
  const named = new Set(text.match(/(?<=pointsman docs )[\w/-]+(?: [\w-]+)?/g));
  expect(named.size).toBeGreaterThan(5);
  return [...named].filter((words) => !readManual(...words.split(" ")).ok);
}

describe("`pointsman docs`", () => {
  it("has exactly one entry for each topic of a message", () => {
    for (const topic of TOPICS)
      expect(orFail(readManual(topic)).blocks.filter((block) => block.startsWith("#"))).toHaveLength(1);
  });

  it.each([
    [["the-run-was-left"], "### The run was interrupted\n"],
    [["loop"], "# loop\n"],
    [["apply", "roll-back"], "## Roll back\n"],
    [[], "] pointsman docs tutorial\n"],
  ])("prints %j", async (words, text) => {
    const { code, stdout } = await runHere(ROOT, ["docs", ...words]);
    expect([code, stdout]).toEqual([0, expect.stringContaining(text)]);
  });

  it.each([["nothing"], ["../README"], ["apply", "nothing"]])("refuses %s", async (...words) => {
    expect(await runHere(ROOT, ["docs", ...words])).toMatchObject({ code: 64, stdout: "" });
  });

  it("wraps prose, keeps code, and turns links into commands", () => {
    const code = "```sh\n# a comment that is longer than a line\n\necho '[a](b)'\n```";
    const blocks = ["Read\n[this](../apply.md#roll-back) and [that](#gates) before you start.", code];
    expect(renderExcerpt({ page: "reference/runs", blocks }, { ...PLAIN, columns: 30 })).toBe(
      `Read this [1] and that [2]\nbefore you start.\n\n${code}\n\n[1] pointsman docs apply roll-back\n[2] pointsman docs reference/runs gates\n`,
    );
  });

  it("can follow each of its footnotes", () => {
    const texts = listPages().map((page) => renderExcerpt(orFail(readManual(page)), PLAIN));
    expect(findDeadCommands(texts.flatMap((text) => text.match(/^\[\d+\] .*/gm) ?? []).join("\n"))).toEqual(
      [],
    );
  });

  it("is how messages refer to the manual, and has all that they name", () => {
    const code = filesBelow("src")
      .filter((path) => path.endsWith(".ts") && !path.endsWith(".test.ts"))
      .map((path) => readPage(path).replace(/^ *(?:\/\/|\/?\*).*/gm, ""))
      .join("\n");
    expect(code.match(/docs\/[\w/-]+\.md/g)).toBeNull();
    expect(findDeadCommands(code)).toEqual([]);
  });
});
