import { join } from "node:path";
import { pathWithKubernetes } from "./kubernetes.js";
import { ROOT, run } from "./spawn.js";

/**
 * Runs vitest once.
 *
 * @param {readonly string[]} projects Projects from vitest.config.ts. Without any, the arguments choose among all tests.
 * @param {readonly string[]} args Paths, or vitest options.
 * @param {Readonly<Record<string, string>>} [env] Environment variables for the tests. Those already set take precedence.
 * @returns {number} The exit code.
 */
export function runTests(projects, args, env = {}) {
  const vitest = join(ROOT, "node_modules", "vitest", "vitest.mjs");
  const chosen = projects.map((name) => `--project=${name}`);
  return run(process.execPath, [vitest, "run", ...chosen, ...args], {
    env: { ...env, ...chosenByUser(env), PATH: pathWithKubernetes() },
  });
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
