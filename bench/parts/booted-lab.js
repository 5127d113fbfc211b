import { execFile } from "node:child_process";
import { readFileSync } from "node:fs";
import { cpus } from "node:os";
import { resolve } from "node:path";
import { promisify } from "node:util";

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
 * Prints a bench's document, with a description of this machine.
 *
 * @param {object} document
 */
export function printDocument(document) {
  const machine = { cpu: cpus()[0]?.model ?? "", cores: cpus().length, node: process.version };
  process.stdout.write(`${JSON.stringify({ ...document, machine }, null, 2)}\n`);
}
