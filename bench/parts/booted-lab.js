import { execFile } from "node:child_process";
import { existsSync, readFileSync } from "node:fs";
import { cpus } from "node:os";
import { join, resolve } from "node:path";
import { promisify } from "node:util";
import { defaultPlaces } from "#hosts/lab/index.js";

export const PROGRAM = resolve(import.meta.dirname, "../../bin/pointsman");

/** Ctrl-C ends only the running command, so that the bench still removes its lab. */
const interrupt = new AbortController();
process.on("SIGINT", () => interrupt.abort());

/**
 * Returns the output, and rejects unless the exit code is 0.
 *
 * @param {string} cwd
 * @param {readonly [string, ...string[]]} words
 */
export async function run(cwd, [program, ...words]) {
  const running = promisify(execFile)(program, words, { cwd, maxBuffer: 2 ** 28, signal: interrupt.signal });
  running.child.stdin?.end();
  return (await running).stdout;
}

/**
 * The entries of a run's journal.
 *
 * @param {string} cwd Where `apply --json` ran.
 * @param {string} answer What it printed.
 */
export function readJournal(cwd, answer) {
  return readFileSync(resolve(cwd, JSON.parse(answer).folder, "journal.ndjson"), "utf8")
    .trim()
    .split("\n")
    .map((line) => JSON.parse(line));
}

/**
 * The CPU time that a control group of a lab has used.
 *
 * @param {string} lab
 * @param {string} group Below the lab's.
 */
export function cpuMsOf(lab, group) {
  const root = existsSync("/sys/fs/cgroup/unified") ? "/sys/fs/cgroup/unified" : "/sys/fs/cgroup";
  const text = readFileSync(join(root, defaultPlaces().label, lab, group, "cpu.stat"), "utf8");
  return Math.round(Number(/usage_usec (\d+)/.exec(text)?.[1]) / 1000);
}

/**
 * Prints a bench's document, with a description of this machine.
 *
 * @param {object} document
 */
export function printDocument(document) {
  const machine = { cpu: cpus()[0]?.model ?? "", cores: cpus().length, node: process.version };
  process.stdout.write(`${JSON.stringify({ ...document, machine }, null, 2)}\n`);
}
