import { cpSync, readFileSync } from "node:fs";
import { cpus } from "node:os";
import { join } from "node:path";
import { plan } from "#commands/index.js";
import { CHANGE_KINDS, writeCluster } from "./fleets/cluster.js";
import { addIpv6 } from "./fleets/dual-stack.js";
import { LINK_KINDS, writeLinkChange } from "./fleets/link-changes.js";
import { inScratchFolder, medianRun, timeCommand, timeMedian } from "./parts/command.js";
import { growthOf } from "./parts/measure.js";

/**
 * B13: `plan` end to end, from the files of a k3s cluster to its plan file, for each backend and kind of change. SIZES and KINDS select
 * a subset. If BASELINE is the `bin/pointsman` of another build, each case is also timed there, and here as a dual-stack cluster.
 */
const BARS = [
  { nodes: 5, maxMs: 1_000, runs: 3 },
  { nodes: 30, maxMs: 2_000, runs: 3 },
  { nodes: 200, maxMs: 10_000, maxMiB: 512, runs: 3 },
  { nodes: 1_000, maxMs: 20_000, maxMiB: 512, runs: 1 },
];
/** From 200 nodes on. */
const MAX_EXPONENT = 1.3;
const IS_SMOKE = process.env["BENCH_SMOKE"] !== undefined;

const wanted = process.env["SIZES"]?.split(",").map(Number);
const sizes = IS_SMOKE
  ? [{ nodes: 4, maxMs: 3_000, runs: 1 }]
  : BARS.filter(({ nodes }) => wanted?.includes(nodes) !== false);
const kinds = IS_SMOKE
  ? CHANGE_KINDS.slice(0, 1)
  : [...CHANGE_KINDS, ...LINK_KINDS].filter(
      (kind) => process.env["KINDS"]?.split(",").includes(kind) !== false,
    );
const document = {
  id: "B13",
  bench: "cluster",
  machine: { cpu: cpus()[0]?.model ?? "", cores: cpus().length, node: process.version },
  results: (IS_SMOKE ? ["vxlan"] : ["vxlan", "host-gw"]).flatMap(measure),
};
process.stdout.write(`${JSON.stringify(document, null, 2)}\n`);

/** @param {string} backend */
function measure(backend) {
  const all = sizes.flatMap((bar) =>
    kinds.map((change) =>
      inScratchFolder((folder) => {
        const cluster = { nodes: bar.nodes, backend };
        if (LINK_KINDS.includes(change)) writeLinkChange(folder, { ...cluster, kind: change });
        else writeCluster(folder, { ...cluster, kinds: CHANGE_KINDS.filter((kind) => kind === change) });
        return { change, ...measureOne(folder, change, bar) };
      }),
    ),
  );
  return kinds.map((change) => {
    const runs = all.filter((each) => each.change === change).map(({ change: _, ...rest }) => rest);
    const growthExponent = growthOf(
      runs.filter(({ nodes }) => nodes >= 200).map(({ nodes, ms }) => [nodes, ms]),
    );
    const isMet = runs.every((run) => run.isMet) && (growthExponent ?? 0) <= MAX_EXPONENT;
    return { backend, change, runs, growthExponent, isMet };
  });
}

/**
 * @param {string} folder
 * @param {string} change
 * @param {{ readonly nodes: number, readonly maxMs: number, readonly maxMiB?: number, readonly runs: number }} bar
 */
function measureOne(folder, change, { nodes, maxMs, maxMiB = Number.POSITIVE_INFINITY, runs }) {
  const file = `${change}.json`;
  const timed = timeChange(folder, change, runs);
  if (timed.exit !== 0) return { nodes, ...timed, isMet: false };
  const counts = { ...countFile(join(folder, file)), ...(nodes > 200 ? {} : countAttempts(folder, change)) };
  return { nodes, ...timed, ...counts, isMet: timed.ms <= maxMs && timed.peakMiB <= maxMiB };
}

/**
 * Both ratios are to the baseline's time for the IPv4 cluster. The three commands take turns, because a shared machine's speed drifts.
 *
 * @param {string} folder
 * @param {string} change
 * @param {number} runs
 */
function timeChange(folder, change, runs) {
  const command = `plan --fleet pointsman.yaml --from before --to ${change} -o ${change}.json`;
  const program = process.env["BASELINE"];
  if (program === undefined) return timeMedian(command, folder, runs);
  const rounds = inScratchFolder((copy) => {
    cpSync(folder, copy, { recursive: true });
    addIpv6(copy);
    return Array.from({ length: runs }, () => ({
      dualStack: timeCommand(command, copy),
      baseline: timeCommand(command, folder, program),
      own: timeCommand(command, folder),
    }));
  });
  const baseline = medianRun(rounds.map((round) => round.baseline));
  const compare = (/** @type {"own" | "dualStack"} */ name) => {
    const median = medianRun(rounds.map((round) => round[name]));
    return { ...median, ratio: Number((median.ms / baseline.ms).toFixed(2)) };
  };
  return { ...compare("own"), baseline, dualStack: compare("dualStack") };
}

/** @param {string} path */
function countFile(path) {
  const text = readFileSync(path, "utf8");
  /** @type {import("#commands/index.js").PlanFile} */
  const { strategy, phases } = JSON.parse(text);
  return {
    strategy,
    phases: phases.length,
    operations: phases.flatMap(({ steps }) => steps.flatMap(({ operations }) => operations)).length,
    walks: phases.reduce((sum, { proof }) => sum + proof.walks, 0),
    bytes: Buffer.byteLength(text),
  };
}

/**
 * The number of proposals is not stored in any file.
 *
 * @param {string} folder
 * @param {string} change
 */
function countAttempts(folder, change) {
  const tree = (/** @type {string} */ name) =>
    /** @type {const} */ ({ kind: "fleet", file: join(folder, "pointsman.yaml"), tree: join(folder, name) });
  const names = { from: "before", to: change };
  const choices = /** @type {const} */ ({ strategy: "auto", version: "0", overridesChecks: false });
  const planned = plan({ from: tree("before"), to: tree(change), names, ...choices });
  return planned.ok && planned.value.outcome.kind === "proved"
    ? { attempts: planned.value.outcome.attempts }
    : {};
}
