import { cpus } from "node:os";
import { CONNECTION_CASES, RULE_CASES, SERVICE_CASES } from "./fleets/busy-cluster.js";
import { HYPERVISOR_CASES } from "./fleets/hypervisors.js";
import { ENTRY_CASES, HOST_CASES, ROUTE_CASES } from "./fleets/large-cluster.js";
import { inScratchFolder, runCommand } from "./parts/command.js";

/**
 * Grows each thing that a site has many of, from its usual number to ten times that, and times the whole `plan` command.
 * `CASES=routes,hosts-mtu` selects cases by the start of their names.
 *
 * @typedef {object} GrowthCase
 * @property {string} name
 * @property {number} usual
 * @property {(folder: string, count: number) => void} write
 * @property {string} command The arguments after `pointsman`.
 * @property {string} [verdict] The expected verdict, if it is not `Proved`.
 */

/** @type {readonly GrowthCase[]} */
const CASES = [
  ...HOST_CASES,
  ...ROUTE_CASES,
  ...HYPERVISOR_CASES,
  ...RULE_CASES,
  ...CONNECTION_CASES,
  ...SERVICE_CASES,
  ...ENTRY_CASES,
];
const FACTOR = 10;
const MAX_RATIO = 16;
const MAX_MIB = 512;
const IS_SMOKE = process.env["BENCH_SMOKE"] !== undefined;

const wanted = process.env["CASES"]?.split(",") ?? [""];
const results = CASES.filter(({ name }) => wanted.some((start) => name.startsWith(start))).map((each) =>
  IS_SMOKE ? { name: each.name, ...measure(each, 4) } : compareSizes(each),
);
const machine = { cpu: cpus()[0]?.model ?? "", cores: cpus().length, node: process.version };
process.stdout.write(`${JSON.stringify({ bench: "growth", machine, results }, null, 2)}\n`);

/** @param {GrowthCase} given */
function compareSizes(given) {
  const { name, verdict = "Proved" } = given;
  const usual = measure(given, given.usual);
  const grown = measure(given, given.usual * FACTOR);
  const ratio = Number((grown.cpuMs / usual.cpuMs).toFixed(1));
  const isAnswered = [usual, grown].every((run) => run.verdict === verdict && run.isComplete);
  const isMet = isAnswered && ratio <= MAX_RATIO && grown.peakMiB <= MAX_MIB;
  process.stderr.write(`${name}: ${ratio} times the CPU time, ${isMet ? "met" : "NOT MET"}\n`);
  return { name, usual, grown, ratio, isMet };
}

/**
 * @param {GrowthCase} given
 * @param {number} count
 */
function measure({ write, command }, count) {
  return inScratchFolder((folder) => {
    write(folder, count);
    const { cpuMs, peakMiB, printed } = runCommand(command, folder);
    const verdict = /^(?:Proved|Guarded|Refused|Unknown|Gave up|Nothing to do)/m.exec(printed)?.[0] ?? null;
    // A plan that saves time by stopping at a budget does not count.
    const isComplete = !/too\s+many\s+(?:classes|intermediate)|that\s+is\s+not\s+in\s+use/.test(printed);
    return { count, verdict, isComplete, cpuMs, peakMiB };
  });
}
