import { expect, it } from "vitest";
import { runTool } from "./run-tool.js";

it.each([
  ["exit 3", "exit code 3"],
  ["kill $$", "killed by SIGTERM"],
  ["printf '\\033[31mone\\n \\ntwo\\n' >&2; exit 1", "one\ntwo"],
])("A tool that fails by `%s` complains of %j", async (script, complaint) => {
  expect(await runTool(["sh", "-c", script], {})).toEqual({ kind: "failed", complaint });
});
