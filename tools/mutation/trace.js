import { inParallel } from "./parallel.js";
import { filesBelow, hash, read, withProbes } from "./sample.js";
import { runInSandbox } from "./sandbox.js";

/**
 * @import { Mutant } from "./sample.js"
 * @import { Sighting } from "./sandbox.js"
 *
 * @typedef {Omit<Sighting, "reached"> & { readonly reached: readonly string[] }} TracedTest With the ids of mutants.
 * @typedef {Record<string, readonly TracedTest[]>} Trace By the digest of each test file.
 */

const LABS =
  /^test\/(?:host-program|rollout|rollout-lab|run|renumber-lab|observe|lab|netfilter)\/[^/]*\.lab\.test\.ts$/;
const NOT_QUICK = /\.(?:lab|tools|campaign)\.test\.ts$|^test\/repository\//;
const QUICK_FILES_AT_ONCE = 60;

/**
 * Runs each test file missing from `known` once, with probes, to learn which tests reach which mutants.
 *
 * @param {readonly Mutant[]} mutants
 * @param {Trace} known New files are added to it, and changed ones removed.
 * @param {{ readonly jobs: number, readonly save: () => void, readonly takes: (file: string) => boolean }} work
 */
export async function trace(mutants, known, { jobs, save, takes }) {
  const all = ["src", "test"].flatMap(filesBelow).filter((file) => file.endsWith(".test.ts"));
  const chosen = all.filter((file) => LABS.test(file) || !NOT_QUICK.test(file));
  const digests = new Map(chosen.map((file) => [hash(file, read(file)), file]));
  for (const digest of Object.keys(known)) if (!digests.has(digest)) delete known[digest];
  const missing = [...digests].flatMap(([digest, file]) => (digest in known || !takes(file) ? [] : file));
  const quick = missing.filter((file) => !isLab(file));
  const batches = missing.filter(isLab).map((file) => [file]);
  while (quick.length > 0) batches.unshift(quick.splice(0, QUICK_FILES_AT_ONCE));
  const changed = withProbes(mutants);
  await inParallel(batches, jobs, async (files) => {
    const { tests } = await runInSandbox({ changed, files, options: [], limitSeconds: 1800 });
    const traced = tests.map((test) => ({
      ...test,
      reached: test.reached.flatMap((at) => mutants[at]?.id ?? []),
    }));
    for (const file of files) known[hash(file, read(file))] = traced.filter((test) => test.file === file);
    for (const { file, name } of tests.filter(({ hasFailed }) => hasFailed))
      process.stdout.write(`Left out, since it fails without a mutant: ${file}: ${name}\n`);
    process.stdout.write(`Traced ${files[0]}${files.length > 1 ? ` and ${files.length - 1} more` : ""}.\n`);
    save();
  });
}

/** @param {string} file */
export function isLab(file) {
  return file.endsWith(".lab.test.ts");
}
