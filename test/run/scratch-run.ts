import { execFileSync } from "node:child_process";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { onTestFinished, vi } from "vitest";
import type { RunFolder, RunSurroundings } from "#apply/prepare/index.js";
import { digestOf, type PlanFile } from "#plan/file/index.js";
import { renderLivePlan } from "../builders/proved-plan.js";
import { writeFiles } from "../cli/snapshot-files.js";
import { makeScratch } from "./incident-plan.js";
import { lanOf } from "./run-parts.js";

/** A directory with these files, until the current test ends. */
export function scratchWith(files: Readonly<Record<string, string>> = {}): string {
  const { path, remove } = makeScratch();
  onTestFinished(remove);
  writeFiles(path, files);
  return path;
}

/** The same as the directory of a run. */
export function scratchRun(files: Readonly<Record<string, string>> = {}): RunFolder {
  return { runId: "run", fleet: "test", path: scratchWith(files) };
}

/** Puts these `sh` scripts first in `PATH` until the current test ends. Returns their directory. */
export function standInFor(programs: Readonly<Record<string, string>>): string {
  const folder = scratchWith();
  for (const [name, script] of Object.entries(programs))
    writeFileSync(join(folder, name), `#!/bin/sh\n${script}\n`, { mode: 0o755 });
  vi.stubEnv("PATH", `${folder}:${process.env["PATH"]}`);
  onTestFinished(() => void vi.unstubAllEnvs());
  return folder;
}

/** Commits all files of a directory, and returns the commit. */
export function commitAll(folder: string): string {
  const script =
    "git init -q && git add -A && git -c user.name=t -c user.email=t@t commit -qm all --allow-empty && git rev-parse HEAD";
  return execFileSync("sh", ["-c", script], { cwd: folder, encoding: "utf8", stdio: "pipe" }).trim();
}

/** The text of a plan with other fields, and with the digest that fits them. */
export function amendPlan(text: string, fields: Partial<PlanFile>): string {
  const plan = { ...JSON.parse(text), ...fields };
  return JSON.stringify({ ...plan, digest: digestOf(plan) });
}

/** A proved plan in which `a` at 10.0.0.1 also gets 10.0.0.9. */
export const SMALL_PLAN = renderLivePlan(
  {
    before: lanOf({ a: "10.0.0.1/24", b: "10.0.0.2/24" }),
    after: lanOf({ a: "10.0.0.1/24 10.0.0.9/24", b: "10.0.0.2/24" }),
  },
  { to: "after", files: [] },
);

/** An operator who agrees to everything, at midnight UTC. */
export const UNATTENDED: RunSurroundings = {
  stateFolder: "",
  hooks: { before: null, after: null },
  webhook: null,
  emit: () => {},
  version: "0",
  control: { wish: () => "go-on", mayGoOn: async () => true, isConfirmed: async () => true },
  clock: { now: () => "2026-01-01T00:00:00.000Z", monotonicMs: () => 0, sleep: async () => {} },
};
