import { mkdirSync, readFileSync, rmSync } from "node:fs";
import { dirname, join, relative } from "node:path";
import { pathWithKubernetes } from "./kubernetes.js";
import { ROOT, run } from "./spawn.js";

/** The file with the last run's counts, for adding them up. */
const RESULTS = join(ROOT, "node_modules", ".cache", "pointsman", "test-results.json");

/**
 * Runs vitest and prints the numbers of passed and failed tests alone on the last line.
 *
 * @param {readonly string[]} projects Projects from vitest.config.ts. Without any, the arguments choose among all tests.
 * @param {readonly string[]} args Paths, or vitest options.
 * @param {Readonly<Record<string, string>>} [env] Environment variables for the tests. Those already set take precedence.
 * @returns {number} The exit code.
 */
export function runTests(projects, args, env = {}) {
  rmSync(RESULTS, { force: true });
  mkdirSync(dirname(RESULTS), { recursive: true });
  const vitest = join(ROOT, "node_modules", "vitest", "vitest.mjs");
  const reporters = ["--reporter=default", "--reporter=json", `--outputFile.json=${RESULTS}`];
  const chosen = projects.map((name) => `--project=${name}`);
  const code = run(process.execPath, [vitest, "run", ...reporters, ...chosen, ...args], {
    env: { ...env, ...chosenByUser(env), PATH: pathWithKubernetes() },
  });
  return printCounts(code);
}

/**
 * @param {Readonly<Record<string, string>>} defaults
 * @returns {Record<string, string>} Those of them that the environment has.
 */
function chosenByUser(defaults) {
  return Object.fromEntries(
    Object.keys(defaults).flatMap((name) =>
      process.env[name] === undefined ? [] : [[name, process.env[name]]],
    ),
  );
}

/**
 * Prints the files with skipped tests, and the closing line. A test file that could not be loaded, or whose hooks failed, counts as one
 * failed test.
 *
 * @param {number} code The exit code of vitest.
 * @returns {number} The same, or 1 if nothing was recorded.
 */
function printCounts(code) {
  /** @type {VitestResults} */
  let results;
  try {
    results = JSON.parse(readFileSync(RESULTS, "utf8"));
  } catch {
    process.stderr.write("Vitest ended before it could record a result.\n");
    return code === 0 ? 1 : code;
  }
  const broken = results.testResults.filter(
    (file) => file.status === "failed" && file.assertionResults.every(({ status }) => status !== "failed"),
  );
  const failed = results.numFailedTests + broken.length;
  for (const { name, assertionResults } of results.testResults) {
    const count = assertionResults.filter(({ status }) => status === "skipped").length;
    if (count > 0) process.stdout.write(`Skipped: ${count} in ${relative(ROOT, name)}\n`);
  }
  const skipped = results.numPendingTests + results.numTodoTests;
  const tail = skipped > 0 ? `, ${skipped} skipped` : "";
  process.stdout.write(`${results.numPassedTests} passed, ${failed} failed${tail}\n`);
  return code === 0 && failed > 0 ? 1 : code;
}

/**
 * @typedef {object} VitestResults
 * @property {number} numPassedTests
 * @property {number} numFailedTests
 * @property {number} numPendingTests
 * @property {number} numTodoTests
 * @property {readonly { name: string, status: string, assertionResults: readonly { status: string }[] }[]} testResults
 */
