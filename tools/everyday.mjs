#!/usr/bin/env node
// Runs the everyday jobs on booted hosts: node tools/everyday.mjs [JOB...]. See test/everyday/README.md.
import { spawnSync } from "node:child_process";
import { ROOT } from "./spawn.js";

const jobs = process.argv.slice(2);
const unknown = jobs.find((job) => !/^(?:[1-9]|1\d|2[01])$/.test(job));
if (unknown !== undefined) {
  process.stderr.write(`There is no job \`${unknown}\`. Pass numbers from 1 to 21.\n`);
  process.exit(64);
}
const vitest = ["node_modules/vitest/vitest.mjs", "run", "--project=campaign", "--reporter=verbose"];
const words = [...vitest, "test/everyday/everyday", "-t", `job (${jobs.join("|") || "\\d+"}):`];
process.exitCode = spawnSync(process.execPath, words, { cwd: ROOT, stdio: "inherit" }).status ?? 1;
