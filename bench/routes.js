import { mkdirSync, writeFileSync } from "node:fs";
import { cpus, tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { manyRoutes, ROUTE_CHANGES, ROUTE_FAMILIES, ROUTE_FORMATS } from "./fleets/many-routes.js";
import { inScratchFolder, timeCommand, timeMedian } from "./parts/command.js";
import { growthOf } from "./parts/measure.js";

/**
 * B20: `edit` and `plan` of many routes in one change, end to end, each run once. The growth exponent is that of the CPU time excluding
 * start-up; 1 is linear. `JOBS='netplan ipv4 add'` selects jobs by a regular expression, and `SIZES=1000,4000` sets the numbers of routes.
 */
const IS_SMOKE = process.env["BENCH_SMOKE"] !== undefined;
const SIZES = IS_SMOKE ? [20] : (process.env["SIZES"] ?? "250,1000").split(",").map(Number);
const CHOSEN = new RegExp(IS_SMOKE ? "networkmanager ipv4 add" : (process.env["JOBS"] ?? ""));
const COMMANDS = [
  "edit --change change.yaml --diff",
  "plan --change change.yaml -o plan.json",
  "plan --to after -o plan.json",
];

const jobs = Object.keys(ROUTE_FORMATS).flatMap((format) =>
  Object.entries(ROUTE_FAMILIES)
    // Pointsman edits no IPv6 on RouterOS.
    .filter(([, { version }]) => version === 4 || format !== "routeros")
    .flatMap(([ip, family]) =>
      Object.entries(ROUTE_CHANGES).map(([change, routers]) => ({
        name: `${format} ${ip} ${change}`,
        format,
        family,
        routers,
      })),
    ),
);
const start = timeMedian("--version", tmpdir(), IS_SMOKE ? 1 : 5);
const document = {
  id: "B20",
  bench: "routes",
  machine: { cpu: cpus()[0]?.model ?? "", cores: cpus().length, node: process.version },
  start,
  results: jobs.filter(({ name }) => CHOSEN.test(name)).flatMap(measure),
};
process.stdout.write(`${JSON.stringify(document, null, 2)}\n`);

/** @param {(typeof jobs)[number]} job */
function measure(job) {
  return COMMANDS.map((command) => {
    const runs = SIZES.map((size) =>
      inScratchFolder((folder) => {
        for (const [path, text] of Object.entries(manyRoutes(job, size))) {
          mkdirSync(dirname(join(folder, path)), { recursive: true });
          writeFileSync(join(folder, path), text);
        }
        return { size, ...timeCommand(`${command} --fleet pointsman.yaml --from before`, folder) };
      }),
    );
    const growthExponent = growthOf(runs.map(({ size, cpuMs }) => [size, cpuMs - start.cpuMs]));
    return { job: job.name, command, runs, growthExponent };
  });
}
