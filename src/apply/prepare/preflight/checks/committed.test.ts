import { execFileSync } from "node:child_process";
import { join } from "node:path";
import { expect, it, vi } from "vitest";
import { writeFiles } from "../../../../../test/cli/snapshot-files.js";
import { runCheck } from "../../../../../test/run/run-check.js";
import { commitAll, scratchWith, standInFor } from "../../../../../test/run/scratch-run.js";
import { committed } from "./committed.js";
import { warning } from "./finding.js";
import { say } from "./messages.js";

it("Only changes within the config directory count, and a renamed file by its new name", async () => {
  const folder = scratchWith({ "net/old name": "text", outside: "" });
  commitAll(folder);
  writeFiles(folder, { outside: "changed" });
  execFileSync("git", ["mv", "net/old name", "net/new name"], { cwd: folder });
  const configurationFolder = join(folder, "net");
  expect(await runCheck(committed, [], { configurationFolder })).toEqual([
    warning(say.uncommitted(configurationFolder, "`net/new name`"), say.uncommittedHint),
  ]);
});

it("A machine without git gets a warning", async () => {
  vi.stubEnv("PATH", standInFor({}));
  expect(await runCheck(committed, [], { configurationFolder: scratchWith() })).toMatchObject([
    { outcome: "warning", detail: expect.stringContaining("git") },
  ]);
});
