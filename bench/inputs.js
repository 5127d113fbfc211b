import { mkdirSync, writeFileSync } from "node:fs";
import { cpus, tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { LARGE_INPUTS } from "./fleets/large-inputs.js";
import { inScratchFolder, timeCommand } from "./parts/command.js";
import { growthOf } from "./parts/measure.js";

/**
 * B11: commands end to end on inputs that grow in one dimension, each run once. The growth exponent is that of the CPU time excluding
 * start-up; 1 is linear. `planOverCheck` divides the times of those two commands.
 *
 * `INPUTS=vlans,fleet` selects inputs and `COMMANDS=check,plan` commands, both by prefix. `SIZES=2000,10000` replaces the sizes.
 */
const IS_SMOKE = process.env["BENCH_SMOKE"] !== undefined;

const inputs = IS_SMOKE
  ? LARGE_INPUTS.slice(0, 1).map((input) => ({ ...input, sizes: [10] }))
  : LARGE_INPUTS.filter(({ name }) => isSelected("INPUTS", name)).map((input) => ({
      ...input,
      sizes: process.env["SIZES"]?.split(",").map(Number) ?? input.sizes,
      commands: input.commands.filter((command) => isSelected("COMMANDS", command)),
    }));
const start = timeCommand("--version", tmpdir());
const results = inputs.flatMap(measure);
const document = {
  id: "B11",
  bench: "inputs",
  machine: { cpu: cpus()[0]?.model ?? "", cores: cpus().length, node: process.version },
  start,
  results,
  planOverCheck: inputs.flatMap(({ name }) => divideTimes(name)),
};
process.stdout.write(`${JSON.stringify(document, null, 2)}\n`);

function isSelected(/** @type {string} */ variable, /** @type {string} */ name) {
  return (process.env[variable] ?? "").split(",").some((beginning) => name.startsWith(beginning));
}

/** A plan that failed has no ratio. */
function divideTimes(/** @type {string} */ input) {
  const runsOf = (/** @type {string} */ command) =>
    results.find((each) => each.input === input && each.command.startsWith(command))?.runs ?? [];
  return runsOf("plan").flatMap((plan) => {
    const check = runsOf("check").find(({ size }) => size === plan.size);
    if (check === undefined || plan.exit !== 0) return [];
    const ratio = (/** @type {"ms" | "cpuMs"} */ key) => Number((plan[key] / check[key]).toFixed(2));
    return [{ input, size: plan.size, wall: ratio("ms"), cpu: ratio("cpuMs") }];
  });
}

/** @param {import("./fleets/large-inputs.js").LargeInput} input */
function measure({ name, sizes, write, commands }) {
  const all = sizes.flatMap((size) =>
    inFolder(write(size), (folder) =>
      commands.map((command) => ({ command, size, ...timeCommand(command, folder) })),
    ),
  );
  return commands.map((command) => {
    const runs = all.filter((each) => each.command === command).map(({ command: _, ...rest }) => rest);
    const growthExponent = growthOf(runs.map(({ size, cpuMs }) => [size, cpuMs - start.cpuMs]));
    return { input: name, command, runs, growthExponent };
  });
}

/**
 * @template T
 * @param {import("./fleets/large-router.js").Files} files
 * @param {(folder: string) => T} use
 */
function inFolder(files, use) {
  return inScratchFolder((folder) => {
    for (const [path, text] of Object.entries(files)) {
      mkdirSync(dirname(join(folder, path)), { recursive: true });
      writeFileSync(join(folder, path), text);
    }
    return use(folder);
  });
}
