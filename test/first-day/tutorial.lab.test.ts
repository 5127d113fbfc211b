import { mkdtempSync, readFileSync, rmSync, symlinkSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, it } from "vitest";
import { runProgram } from "../builders/run-program.js";
import { buildPointsman } from "../repository/built.js";
import { commands, missingLine } from "../repository/console-blocks.js";
import { fences } from "../repository/markdown.js";
import { ROOT } from "../repository/root.js";

const PAGE = "docs/tutorial.md";
const cwd = mkdtempSync(join(tmpdir(), "tutorial-"));
const labs = join(cwd, "labs");
const env = {
  PATH: `${join(ROOT, "bin")}:${process.env["PATH"]}`,
  HOME: cwd,
  POINTSMAN_LAB_LABEL: "tutor",
  POINTSMAN_LAB_FOLDER: labs,
};

afterAll(async () => {
  expect(await runProgram(["pointsman", "lab", "down", "--all"], { cwd, env })).toMatchObject({ code: 0 });
  rmSync(cwd, { recursive: true, force: true });
});

it("The tutorial has fewer than 1,000 words", () => {
  expect(readFileSync(join(ROOT, PAGE), "utf8").split(/\s+/).length).toBeLessThan(1000);
});

it("The tutorial runs in one shell from `init` to `rollback`, and prints what it shows", async () => {
  buildPointsman();
  symlinkSync(join(ROOT, "examples"), join(cwd, "examples"));
  const steps = fences(PAGE)
    .filter(({ language }) => language === "shell-session")
    .flatMap(commands);
  const script = steps
    .map(({ text }) => `${text}\nprintf '\\0%s\\0' $?\n`)
    .join("")
    .replaceAll("/var/lib/pointsman-lab", labs);
  expect(script).toMatch(/pm init.*pm apply.*pm rollback/s);

  const printed = (await runProgram(["sh", "-c", `exec 2>&1\n${script}`], { cwd, env })).stdout.split("\0");

  for (const [index, { text, exitCode, output }] of steps.entries()) {
    const [found = "", code] = printed.slice(2 * index);
    expect
      .soft({ code: Number(code), missing: missingLine(found, output) }, `${text}\n${found}`)
      .toEqual({ code: exitCode, missing: null });
  }
});
