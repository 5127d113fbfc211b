import { cpus } from "node:os";
import { CONNECTION_CASES, RULE_CASES, SERVICE_CASES } from "./fleets/busy-cluster.js";
import { HYPERVISOR_CASES } from "./fleets/hypervisors.js";
import { ENTRY_CASES, HOST_CASES, ROUTE_CASES } from "./fleets/large-cluster.js";
import { RACK_CASES } from "./fleets/racks.js";
import { inScratchFolder, runCommand } from "./parts/command.js";

/**
 * Grows each thing that a site has many of, from its usual number to ten times that, and times the whole command.
 * `CASES=routes,hosts-mtu` selects cases by the start of their names, and `SEED` draws other racks.
 *
 * @typedef {object} GrowthCase
 * @property {string} name
 * @property {number} usual
 * @property {(folder: string, count: number) => void} write
 * @property {string} command The arguments after `pointsman`.
 * @property {string | null} [verdict] The expected verdict, if it is not `Proved`; null for a command that has none.
 * @property {Pick<GrowthCase, "write" | "command"> & { maxRatio: number }} [against] Compares with this command, at the usual size.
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
  ...RACK_CASES,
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
  const { name, verdict = "Proved", against } = given;
  const usual = measure(against ?? given, given.usual);
  const grown = measure(given, against ? given.usual : given.usual * FACTOR);
  const ratio = Number((grown.cpuMs / usual.cpuMs).toFixed(1));
  const isAnswered = (against ? [grown] : [usual, grown]).every(
    (run) => run.verdict === verdict && run.isComplete,
  );
  // Any other result than a verdict is an answer only if the command succeeds.
  const hasFailed = [usual, grown].some((run) => run.verdict === null && run.exit !== 0);
  const isMet =
    isAnswered && !hasFailed && ratio <= (against?.maxRatio ?? MAX_RATIO) && grown.peakMiB <= MAX_MIB;
  process.stderr.write(`${name}: ${ratio} times the CPU time, ${isMet ? "met" : "NOT MET"}\n`);
  return { name, usual, grown, ratio, isMet };
}

/**
 * @param {Pick<GrowthCase, "write" | "command">} given
 * @param {number} count
 */
function measure({ write, command }, count) {
  return inScratchFolder((folder) => {
    write(folder, count);
    const { exit, cpuMs, peakMiB, printed } = runCommand(command, folder);
    const verdict = /^(?:Proved|Guarded|Refused|Unknown|Nothing to do)/m.exec(printed)?.[0] ?? null;
    // A plan that saves time by stopping at a budget does not count.
    const isComplete = !/too\s+many\s+(?:classes|intermediate)|that\s+is\s+not\s+in\s+use/.test(printed);
    return { count, exit, verdict, isComplete, cpuMs, peakMiB };
  });
}
