import { spawnSync } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";

const PROGRAM = fileURLToPath(new URL("../../bin/pointsman", import.meta.url));
const TELL_USAGE =
  "data:text/javascript,process.on('exit',()=>process.stderr.write('\\n'+JSON.stringify(process.resourceUsage())))";

/**
 * Times one command from process start to exit.
 *
 * @param {string} command The arguments after `pointsman`.
 * @param {string} cwd
 * @param {string} [program] Another build's `bin/pointsman`.
 */
export function timeCommand(command, cwd, program = PROGRAM) {
  const { printed: _, ...timed } = runCommand(command, cwd, program);
  return timed;
}

/**
 * Like `timeCommand`, and also returns what the command printed.
 *
 * @param {string} command
 * @param {string} cwd
 */
export function runCommand(command, cwd, program = PROGRAM) {
  const before = performance.now();
  const {
    status,
    stdout: printed,
    stderr,
  } = spawnSync(process.execPath, ["--import", TELL_USAGE, program, ...command.split(" ")], {
    cwd,
    encoding: "utf8",
    stdio: ["ignore", "pipe", "pipe"],
    maxBuffer: 2 ** 28,
    timeout: Number(process.env["BENCH_SECONDS"] ?? 600) * 1000,
  });
  const ms = Math.round(performance.now() - before);
  if (status === null) return { exit: null, printed, ms, cpuMs: Number.NaN, peakMiB: Number.NaN };
  const { userCPUTime, systemCPUTime, maxRSS } = JSON.parse(stderr.slice(stderr.lastIndexOf("\n")));
  const cpuMs = Math.round((userCPUTime + systemCPUTime) / 1000);
  return { exit: status, printed, ms, cpuMs, peakMiB: Math.round(maxRSS / 1024) };
}

/**
 * Returns the run with the median time.
 *
 * @param {string} command
 * @param {string} cwd
 * @param {number} runs
 */
export function timeMedian(command, cwd, runs) {
  return medianRun(Array.from({ length: runs }, () => timeCommand(command, cwd)));
}

/** @param {readonly ReturnType<typeof timeCommand>[]} all */
export function medianRun(all) {
  const median = all.toSorted((a, b) => a.ms - b.ms)[all.length >> 1];
  if (median === undefined) throw new Error("A median needs at least one run.");
  return { ...median, runs: all.length };
}

/**
 * Provides a temporary directory for the duration of the callback.
 *
 * @template T
 * @param {(folder: string) => T} use
 */
export function inScratchFolder(use) {
  const folder = mkdtempSync(join(tmpdir(), "pointsman-bench-"));
  try {
    return use(folder);
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}
