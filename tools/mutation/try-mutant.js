import { hash, mutate, read } from "./sample.js";
import { runInSandbox } from "./sandbox.js";
import { isLab } from "./trace.js";

/**
 * @import { Mutant } from "./sample.js"
 * @import { Job } from "./sandbox.js"
 * @import { TracedTest } from "./trace.js"
 *
 * @typedef {Pick<Job, "files" | "options"> & { readonly seconds: number }} Round
 */

/** Seconds of quick tests per round. Most mutants are killed in the first, in which one that loops also times out quickly. */
const QUICK_ROUNDS = [3, 40];
const LAB_SECONDS = 150;
const LAB_SECONDS_OF_A_FILE = 40;

/**
 * All mutants go through one stage before the next, so that an interrupted run has had its cheapest detections. Only tests that reach a
 * mutant are tried, nearest first and for a limited time, so another test may still detect a survivor.
 *
 * @type {readonly { readonly name: string, readonly hasLabs: boolean, readonly rounds: typeof labRounds }[]}
 */
export const STAGES = [
  { name: "the nearest tests", hasLabs: false, rounds: (...both) => quickRounds(...both).slice(0, 1) },
  { name: "the quick tests", hasLabs: false, rounds: (...both) => quickRounds(...both).slice(1) },
  { name: "the labs", hasLabs: true, rounds: labRounds },
];

/**
 * Returns the test that detects a mutant, or null.
 *
 * @param {Mutant} mutant
 * @param {readonly Round[]} rounds
 * @param {string[]} passed The digests of rounds that have passed, which are not repeated. New ones are added.
 * @returns {Promise<string | null>}
 */
export async function tryMutant(mutant, rounds, passed) {
  for (const { files, options, seconds } of rounds) {
    const digest = hash(mutant.id, ...options, ...files.map(read));
    if (passed.includes(digest)) continue;
    const job = {
      files,
      options: ["--bail=1", ...options],
      limitSeconds: 90 + 4 * seconds,
      changed: mutate(mutant),
    };
    const { end, tests } = await runInSandbox(job);
    if (end === "passed") {
      passed.push(digest);
      continue;
    }
    // A busy machine, or a test that depends on the previous one, must not count as a detection.
    const failed = tests.find(({ hasFailed }) => hasFailed);
    const isDoubtful = failed === undefined || files.some(isLab);
    if (isDoubtful && (await runInSandbox({ ...job, changed: new Map() })).end !== "passed") continue;
    if (files.some(isLab) && (await runInSandbox(job)).end === "passed") continue;
    return failed === undefined
      ? `${end} in or after ${tests.at(-1)?.file ?? files[0]}`
      : `${failed.file}: ${failed.name}: ${failed.error}`;
  }
  return null;
}

/**
 * @param {Mutant} mutant
 * @param {readonly (readonly TracedTest[])[]} traced
 * @returns {readonly Round[]}
 */
function quickRounds(mutant, traced) {
  // A module is loaded once for many files, so any of them may use a constant.
  const isConstant = traced.some(([loading]) => loading?.reached.includes(mutant.id));
  const waiting = traced
    .filter((tests) => tests.every(({ hasFailed }) => !hasFailed))
    .flatMap((tests) => {
      const file = tests[0]?.file;
      const hits = tests.filter(({ reached }) => reached.includes(mutant.id)).length;
      // Probes leave no mark in a script that the program writes.
      const mayReach = isConstant || (mutant.area === "host" && file?.startsWith("test/host-program/"));
      if (file === undefined || isLab(file) || (hits === 0 && !mayReach)) return [];
      const seconds = secondsOf(tests.slice(1)) + 0.2;
      return { file, seconds, worth: (Math.sqrt(hits + 0.1) * nearness(file, mutant.file)) / (seconds + 1) };
    })
    .sort((a, b) => b.worth - a.worth);
  return QUICK_ROUNDS.flatMap((budget) => {
    const taken = takeWithin(waiting, budget);
    return taken.length === 0
      ? []
      : { files: taken.map(({ file }) => file), options: [], seconds: secondsOf(taken) };
  });
}

/**
 * @param {Mutant} mutant
 * @param {readonly (readonly TracedTest[])[]} traced
 * @returns {readonly Round[]}
 */
function labRounds(mutant, traced) {
  const rounds = traced.flatMap(([loading, ...tests]) => {
    const hits = tests.filter(({ reached, hasFailed }) => !hasFailed && reached.includes(mutant.id));
    if (loading === undefined || !isLab(loading.file) || hits.length === 0) return [];
    const taken = takeWithin(
      hits.toSorted((a, b) => a.seconds - b.seconds),
      LAB_SECONDS_OF_A_FILE,
    );
    const names = taken.map(({ name }) => name.replace(/[$()*+.?[\\\]^{|}]/g, "\\$&"));
    // The time of a file's first test includes booting its hosts.
    const seconds = secondsOf([...new Set([...taken, ...tests.slice(0, 1)])]);
    return {
      files: [loading.file],
      options: [`--testNamePattern=^(?:${names.join("|")})$`],
      seconds,
      each: seconds / taken.length,
    };
  });
  return takeWithin(
    rounds.sort((a, b) => a.each - b.each),
    LAB_SECONDS,
  );
}

/**
 * Takes the first items out of a list, one at least, until their seconds fill a budget.
 *
 * @template {{ readonly seconds: number }} Item
 * @param {Item[]} items
 * @param {number} budget
 */
function takeWithin(items, budget) {
  let count = 1;
  while (count < items.length && secondsOf(items.slice(0, count)) < budget) count += 1;
  return items.splice(0, count);
}

/** @param {readonly { readonly seconds: number }[]} items */
function secondsOf(items) {
  return items.reduce((sum, { seconds }) => sum + seconds, 0);
}

/**
 * @param {string} test
 * @param {string} source
 */
function nearness(test, source) {
  const parts = source.split(/[/.]/).slice(1, -1);
  return 3 ** test.split(/[/.]/).filter((part) => parts.includes(part)).length;
}
