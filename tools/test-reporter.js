/** @import { Reporter, TestModule, TestSpecification } from "vitest/node" */

/** The length of the line of progress. */
const DOTS = 60;

/** How many of each project's slowest files are listed. */
const SLOWEST = 30;

/**
 * Prints one line of progress, then what was skipped or retried, and last the counts that .ci/run adds up. In CI it also lists the slowest
 * files. Failures are printed by vitest's reporter `minimal`.
 *
 * @implements {Reporter}
 */
export class ProgressReporter {
  #files = 0;
  #ended = 0;
  #dots = 0;

  /** @param {readonly TestSpecification[]} files */
  onTestRunStart(files) {
    this.#files = files.length;
    this.#ended = 0;
    this.#dots = 0;
  }

  onTestModuleEnd() {
    this.#ended += 1;
    const dots = Math.floor((DOTS * this.#ended) / this.#files);
    process.stdout.write(".".repeat(dots - this.#dots));
    this.#dots = dots;
  }

  /** @param {readonly TestModule[]} files */
  onTestRunEnd(files) {
    const slowest = process.env["CI"] === "true" ? listSlowest(files) : [];
    const lines = [
      ...slowest,
      ...files.flatMap(listRetried),
      ...files.flatMap(listSkipped),
      renderCounts(files),
    ];
    process.stdout.write(`${lines.join("\n")}\n`);
  }
}

/** @param {readonly TestModule[]} files */
function listSlowest(files) {
  const projects = new Set(files.map(({ project }) => project.name));
  return [...projects].flatMap((name) => {
    const own = files
      .filter(({ project }) => project.name === name)
      .sort((a, b) => secondsOf(b) - secondsOf(a));
    const total = own.reduce((sum, file) => sum + secondsOf(file), 0);
    return [
      `Slowest files of the project ${name} (${total.toFixed(0)} s for all ${own.length}):`,
      ...own
        .slice(0, SLOWEST)
        .map((file) => `${secondsOf(file).toFixed(1).padStart(7)} s  ${file.relativeModuleId}`),
    ];
  });
}

/** @param {TestModule} file */
function secondsOf(file) {
  // Some files make their plans while they are loaded.
  const { collectDuration, duration } = file.diagnostic();
  return (collectDuration + duration) / 1000;
}

/** @param {TestModule} file */
function listRetried(file) {
  return [...file.children.allTests("passed")]
    .filter((test) => test.diagnostic()?.flaky)
    .map((test) => `Passed on retry: ${file.relativeModuleId} > ${test.fullName}`);
}

/** @param {TestModule} file */
function listSkipped(file) {
  const count = countTests([file], "skipped");
  return count === 0 ? [] : [`Skipped: ${count} in ${file.relativeModuleId}`];
}

/** @param {readonly TestModule[]} files */
function renderCounts(files) {
  // A file that could not be loaded, or whose hooks failed, has no failed test.
  const broken = files.filter((file) => file.state() === "failed" && countTests([file], "failed") === 0);
  const failed = countTests(files, "failed") + broken.length;
  const skipped = countTests(files, "skipped");
  return `${countTests(files, "passed")} passed, ${failed} failed${skipped > 0 ? `, ${skipped} skipped` : ""}`;
}

/**
 * @param {readonly TestModule[]} files
 * @param {"passed" | "failed" | "skipped"} state
 */
function countTests(files, state) {
  return files.flatMap((file) => [...file.children.allTests(state)]).length;
}
