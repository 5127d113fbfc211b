import { existsSync, mkdirSync, mkdtempSync, rmSync, symlinkSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { runHere } from "../cli/in-process.js";
import { buildPointsman } from "./built.js";
import { BLOCKS, commands, copyExamples, missingLine, runCommand } from "./console-blocks.js";
import type { Fence } from "./markdown.js";
import { ROOT } from "./root.js";

let folder: string;

beforeAll(() => {
  if (BLOCKS.length > 0) buildPointsman();
  folder = mkdtempSync(join(tmpdir(), "pointsman-docs-"));
  mkdirSync(join(folder, "node_modules"));
  symlinkSync(ROOT, join(folder, "node_modules", "pointsman"));
});

afterAll(() => rmSync(folder, { recursive: true, force: true }));

async function runBlock(fence: Fence, top: string): Promise<void> {
  let cwd = top;
  for (const { text, exitCode, output } of commands(fence)) {
    const target = /^cd (\S+)$/.exec(text)?.[1];
    if (target !== undefined) {
      cwd = join(cwd, target);
      expect(existsSync(cwd), `${fence.page}:${fence.line}: \`${text}\` leads to no folder`).toBe(true);
      continue;
    }
    const done = await runCommand(cwd, text, { home: ROOT, run: runHere });
    const said = done.text.replaceAll(`See:   ${join(ROOT, "docs")}`, "See:   .../docs");
    expect(done.code, `${fence.page}:${fence.line}: \`${text}\` printed:\n${said.slice(0, 4000)}`).toBe(
      exitCode,
    );
    expect(
      missingLine(said, output),
      `${fence.page}:${fence.line}: \`${text}\` printed:\n${said.slice(0, 4000)}`,
    ).toBeNull();
  }
}

describe("The commands in the documentation", () => {
  it.each(BLOCKS)("run as $page:$line shows them", async (fence) => {
    const top = mkdtempSync(join(folder, "checkout-"));
    try {
      copyExamples(top, fence.lines);
      await runBlock(fence, top);
    } finally {
      rmSync(top, { recursive: true, force: true });
    }
  });

  it("are told apart from their output and their exit code", () => {
    const lines = ["$ cd examples", "$ pointsman check # exits 3", "line", "...", "last"];
    expect(commands({ page: "p", line: 1, language: "console", lines })).toEqual([
      { text: "cd examples", exitCode: 0, output: [] },
      { text: "pointsman check # exits 3", exitCode: 3, output: ["line", "last"] },
    ]);
  });

  it("are wrong if an output line is missing or out of order", () => {
    expect(missingLine("a\nb\nc\n", ["a", "c"])).toBeNull();
    expect(missingLine("run 7 done\n", ["run ...", "run ..."])).toBe("run ...");
    expect(missingLine("run 7 done\n", ["run ..."])).toBeNull();
    expect(missingLine("a\nb\nc\n", ["c", "a"])).toBe("a");
  });
});
