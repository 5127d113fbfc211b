// Mutates a sample of the logic, one piece at a time, and reports the mutants that no test detects. See README.md.
import { existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { availableParallelism } from "node:os";
import { dirname, join } from "node:path";
import { parseArgs } from "node:util";
import { ROOT } from "../spawn.js";
import { inParallel } from "./parallel.js";
import { AREAS, drawMutants, hash, read } from "./sample.js";
import { isLab, trace } from "./trace.js";
import { STAGES, tryMutant } from "./try-mutant.js";

const BAR = 0.9;

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    seed: { type: "string", default: "1" },
    "trace-also": { type: "string", multiple: true, default: [] },
    labs: { type: "string", default: "." },
    each: { type: "string", default: "50" },
    jobs: { type: "string", default: `${availableParallelism()}` },
    resume: { type: "boolean", default: false },
  },
});
/** @param {string} seed */
const draw = (seed) =>
  [...AREAS.keys()].flatMap((area) => drawMutants(area, { seed, each: Number(values.each) }));
const sample = draw(values.seed);
const seeds = [...new Set([values.seed, ...values["trace-also"]])].sort();
const stranger = positionals.find((word) => !sample.some(({ area, id }) => word === area || word === id));
if (process.getuid?.() !== 0 || stranger !== undefined) {
  const found = stranger === undefined ? "another user" : `\`${stranger}\``;
  process.stderr.write(
    `Expected root, and ids of mutants or areas (${[...AREAS.keys()].join(", ")}), found ${found}.\n`,
  );
  process.exit(64);
}
const chosen = sample.filter(
  ({ area, id }) => positionals.length === 0 || positionals.includes(area) || positionals.includes(id),
);

/** @type {Record<string, string>} Why a mutant changes nothing, by its id. */
const harmless = JSON.parse(read("tools/mutation/harmless.json"));
const stateFile = join(
  ROOT,
  "node_modules/.cache/pointsman/mutants",
  `${hash(...seeds, values.each).slice(0, 8)}.json`,
);
/** @type {{ readonly trace: import("./trace.js").Trace, readonly noticed: Record<string, string>, readonly passed: string[] }} */
const state =
  values.resume && existsSync(stateFile)
    ? JSON.parse(readFileSync(stateFile, "utf8"))
    : { trace: {}, noticed: {}, passed: [] };
mkdirSync(dirname(stateFile), { recursive: true });
const work = { jobs: Number(values.jobs), save: () => writeFileSync(stateFile, JSON.stringify(state)) };

/** @param {{ readonly id: string }} mutant */
const isOpen = ({ id }) => !(id in state.noticed || id in harmless);

const probed = [...new Set(seeds.flatMap(draw))];
for (const { name, hasLabs, rounds } of STAGES) {
  /** @param {string} file */
  const takes = (file) => !isLab(file) || (hasLabs && new RegExp(values.labs).test(file));
  await trace(probed, state.trace, { ...work, takes });
  const traced = Object.values(state.trace).filter(([first]) => first !== undefined && takes(first.file));
  await inParallel(chosen.filter(isOpen), work.jobs, async (mutant) => {
    const test = await tryMutant(mutant, rounds(mutant, traced), state.passed);
    if (test !== null) state.noticed[mutant.id] = test;
    work.save();
    process.stdout.write(
      `${test === null ? "SURVIVED" : "noticed "} ${mutant.id} ${mutant.title}\n${test === null ? "" : `         ${test}\n`}`,
    );
  });
  process.stdout.write(`After ${name}:\n`);
  for (const area of new Set(chosen.map((mutant) => mutant.area))) {
    const own = chosen.filter((mutant) => mutant.area === area);
    const noticed = own.filter(({ id }) => id in state.noticed).length;
    const open = own.filter(isOpen).length;
    process.stdout.write(
      `  ${area}: ${noticed} of ${own.length} noticed, ${own.length - noticed - open} change nothing, ${open} survive\n`,
    );
  }
}
process.exitCode = chosen.filter(isOpen).length <= chosen.length * (1 - BAR) + 1e-9 ? 0 : 1;
