import { cpSync, readFileSync } from "node:fs";
import { cpus } from "node:os";
import { join } from "node:path";
import { CHANGE_KINDS, targetOptions, writeCluster } from "./fleets/cluster.js";
import { addIpv6 } from "./fleets/dual-stack.js";
import { LINK_KINDS, writeLinkChange } from "./fleets/link-changes.js";
import { inScratchFolder, medianRun, timeCommand, timeMedian } from "./parts/command.js";

/**
 * B13: `plan` end to end, from the files of a k3s cluster to its plan file, for each backend and kind of change. SIZES and KINDS choose
 * the cases. If BASELINE is the `bin/pointsman` of another build, each case is also timed there, and here as a dual-stack cluster.
 */
const SIZES = process.env["SIZES"]?.split(",").map(Number) ?? [5, 30];
const IS_SMOKE = process.env["BENCH_SMOKE"] !== undefined;

const sizes = IS_SMOKE ? [4] : SIZES;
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
  return kinds.map((change) => ({
    backend,
    change,
    runs: sizes.map((nodes) => measureOne({ nodes, backend }, change)),
  }));
}

/**
 * @param {{ readonly nodes: number, readonly backend: string }} cluster
 * @param {string} change
 */
function measureOne(cluster, change) {
  return inScratchFolder((folder) => {
    if (LINK_KINDS.includes(change)) writeLinkChange(folder, { ...cluster, kind: change });
    else writeCluster(folder, { ...cluster, kinds: CHANGE_KINDS.filter((kind) => kind === change) });
    const timed = timeChange(folder, change, IS_SMOKE || cluster.nodes > 200 ? 1 : 3);
    return {
      nodes: cluster.nodes,
      ...timed,
      ...(timed.exit === 0 && countFile(join(folder, `${change}.json`))),
    };
  });
}

/**
 * Both ratios are to the baseline's time for the IPv4 cluster. The three commands take turns, because a shared machine's speed drifts.
 *
 * @param {string} folder
 * @param {string} change
 * @param {number} runs
 */
function timeChange(folder, change, runs) {
  const command = `plan --fleet pointsman.yaml --from before ${targetOptions(change)} -o ${change}.json`;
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
