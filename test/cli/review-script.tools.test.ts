import { execFileSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { ROOT } from "../repository/root.js";
import { makeScratch } from "../run/incident-plan.js";
import { writeFiles } from "./snapshot-files.js";

it("A review starts with the duplicates that `init` has skipped", () => {
  const { path, remove } = makeScratch();
  onTestFinished(remove);
  const text = "auto e0\niface e0 inet static\n address 10.0.0.2/24\n";
  writeFiles(path, { "east/a/interfaces": text, "west/b/interfaces": text });
  const script = `git init -q; pointsman init; git add -A
    git -c user.name=test -c user.email=test@example.invalid commit -qm base; "$0" HEAD`;
  const env = { ...process.env, PATH: `${join(ROOT, "bin")}:${process.env["PATH"]}` };
  execFileSync("sh", ["-ec", script, join(ROOT, "examples/ci/review.sh")], { cwd: path, env });
  expect(readFileSync(join(path, "review.md"), "utf8")).toMatch(/^\s*Warning: `west\/b\/interfaces` .* `a`/);
}, 120_000);
