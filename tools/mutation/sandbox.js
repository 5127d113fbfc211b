import { spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { basename, dirname, join } from "node:path";
import { pathWithKubernetes } from "../kubernetes.js";
import { ROOT } from "../spawn.js";

/**
 * @typedef {object} Job
 * @property {ReadonlyMap<string, string>} changed The texts of files that differ from the checkout, by their paths.
 * @property {readonly string[]} files Test files, in the order in which they run.
 * @property {readonly string[]} options Of vitest.
 * @property {number} limitSeconds
 *
 * @typedef {object} Sighting One test that has ended.
 * @property {string} file
 * @property {string} name Empty for the loading of the file.
 * @property {number} seconds With the time since the test before it.
 * @property {boolean} hasFailed
 * @property {string} error The first line of its error, if it has one.
 * @property {readonly number[]} reached The mutants that would have changed something in it.
 *
 * @typedef {{ readonly end: "passed" | "failed" | "hung", readonly tests: readonly Sighting[], readonly output: string }} Outcome
 */

const stop = new AbortController();
for (const signal of ["SIGINT", "SIGTERM"]) process.once(signal, () => stop.abort());

/**
 * Runs tests on changed sources, in a disposable copy of this machine.
 *
 * @param {Job} job
 * @returns {Promise<Outcome>}
 */
export async function runInSandbox({ changed, files, options, limitSeconds }) {
  stop.signal.throwIfAborted();
  const folder = mkdtempSync(join(tmpdir(), "pointsman-mutant-"));
  try {
    mkdirSync(join(folder, "changed"));
    for (const [path, text] of changed) {
      mkdirSync(dirname(join(folder, "changed", path)), { recursive: true });
      writeFileSync(join(folder, "changed", path), text);
    }
    const vitest = ["node_modules/vitest/vitest.mjs", "run", "--config=tools/mutation/vitest.config.ts"];
    const words = ["tools/mutation/sandbox.sh", folder, ROOT, process.execPath, ...vitest, ...options];
    const { code, output } = await run(words, files, limitSeconds);
    stop.signal.throwIfAborted();
    if (!existsSync(join(folder, "begun")))
      throw new Error(`Expected tests to begin, found this output:\n${output}`);
    return {
      end: code === null ? "hung" : code === 0 ? "passed" : "failed",
      tests: readTests(folder),
      output,
    };
  } finally {
    await removeGroups(basename(folder));
    rmSync(folder, { recursive: true, force: true });
  }
}

/**
 * @param {readonly string[]} words
 * @param {readonly string[]} files
 * @param {number} limitSeconds
 * @returns {Promise<{ readonly code: number | null, readonly output: string }>}
 */
async function run(words, files, limitSeconds) {
  const child = spawn("sh", words, {
    cwd: ROOT,
    stdio: ["ignore", "pipe", "pipe"],
    env: {
      ...process.env,
      PATH: pathWithKubernetes(),
      NODE_EXTRA_CA_CERTS: "",
      NO_COLOR: "1",
      POINTSMAN_LAB_FLEETS: "20",
      POINTSMAN_LAB_SECONDS: "10",
      POINTSMAN_LAB_SHELLS: "busybox",
      POINTSMAN_TEST_FILES: files.join(" "),
    },
  });
  const end = () => child.kill("SIGKILL");
  const timer = setTimeout(end, limitSeconds * 1000);
  stop.signal.addEventListener("abort", end);
  let output = "";
  for (const stream of [child.stdout, child.stderr])
    stream.on("data", (text) => {
      output = `${output}${text}`.slice(-8000);
    });
  const [code] = await once(child, "close");
  clearTimeout(timer);
  stop.signal.removeEventListener("abort", end);
  return { code, output };
}

/**
 * @param {string} folder
 * @returns {readonly Sighting[]}
 */
function readTests(folder) {
  const file = join(folder, "tests.jsonl");
  const lines = existsSync(file) ? readFileSync(file, "utf8").split("\n").slice(0, -1) : [];
  return lines.map((line) => JSON.parse(line));
}

/**
 * A group can be removed once the kernel has ended its processes.
 *
 * @param {string} name
 */
async function removeGroups(name) {
  const script = `for group in /sys/fs/cgroup/"$0" /sys/fs/cgroup/*/"$0"; do
    [ ! -d "$group" ] || find "$group" -depth -type d -exec rmdir {} + || exit 1; done`;
  for (let attempt = 0; attempt < 100 && spawnSync("sh", ["-c", script, name]).status !== 0; attempt += 1)
    await new Promise((resolve) => setTimeout(resolve, 100));
}
