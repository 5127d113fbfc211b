import { mkdirSync, mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { labDown, labNetworkWords, labWords, openLab } from "#hosts/lab/index.js";
import { need } from "#model/index.js";
import { viewPlan } from "#output/results/index.js";
import { parsePlanFile, replayPlan } from "#plan/file/index.js";
import { estimateRun, findStages } from "#plan/story/index.js";
import { PROGRAM, printDocument, readJournal, run } from "./parts/booted-lab.js";
import "./typescript/register.js";

/**
 * B18: compares the duration that a plan states with that of `apply`, with its default waits, over SSH on booted hosts. Each run gets a
 * new lab. `SIZES` and `KINDS` select the runs; `vlan` needs a kernel with VLANs. Needs root.
 */
const { largeTutorial } = await import("../test/builders/large-tutorial.js");
const { writeFiles } = await import("../test/cli/snapshot-files.js");

const SIZES = process.env["SIZES"]?.split(",").map(Number) ?? [5, 30];
const KINDS = process.env["KINDS"]?.split(",") ?? ["subnet", "larger-mtu", "smaller-mtu"];
const LAB = `duration-${process.pid}`;

/**
 * @param {number} size
 * @param {string} kind
 */
async function measure(size, kind) {
  const folder = mkdtempSync(join(tmpdir(), "pointsman-"));
  const desk = join(folder, "desk");
  try {
    mkdirSync(desk);
    writeFiles(join(folder, "site"), largeTutorial(size));
    await boot(desk, size);
    const strategy = kind === "smaller-mtu" ? "full-stop" : "auto";
    const options = ["--change", `../site/${kind}.yaml`, "--strategy", strategy, "-o", "plan.json"];
    process.stderr.write(await run(desk, [PROGRAM, "plan", ...options]));
    const begun = Date.now();
    const answer = await atDesk(desk, [
      "apply",
      "plan.json",
      "--yes",
      "--guarded",
      "--json",
      "--state",
      "../state",
    ]);
    const seconds = Math.round((Date.now() - begun) / 1000);
    return { nodes: size, kind, seconds, ...compare(join(desk, "plan.json"), readJournal(desk, answer)) };
  } finally {
    await labDown(LAB);
    rmSync(folder, { recursive: true, force: true });
  }
}

/**
 * @param {string} desk
 * @param {number} size
 */
async function boot(desk, size) {
  const nodes = Array.from({ length: size }, (_, index) => `node-${index + 1}`);
  await run(desk, [PROGRAM, "lab", "up", "--fleet", "../site/pointsman.yaml", "--systemd", "--name", LAB]);
  await Promise.all(
    nodes.map((node, at) =>
      run(desk, labWords(LAB, node, ["systemctl", "start", at < 3 ? "k3s" : "k3s-agent"])),
    ),
  );
  await run(desk, [PROGRAM, "lab", "exec", LAB, "node-1", "--", "k3s", "etcd-snapshot", "save"]);
  await atDesk(desk, ["init", ...nodes, "router"]);
}

/**
 * The stated seconds of a plan, and for each stage also the time from the gate before it to its last one.
 *
 * @param {string} file
 * @param {ReturnType<typeof readJournal>} entries
 */
function compare(file, entries) {
  const read = need(parsePlanFile(readFileSync(file, "utf8"), file));
  const plan = viewPlan(read.plan, replayPlan(read));
  const gateOf = (number = 0) =>
    Date.parse(entries.findLast(({ kind, phase }) => kind === "gate" && phase === number).time) / 1000;
  const stages = findStages(plan);
  return {
    stated: Math.round(estimateRun(plan, stages).seconds),
    stages: stages.map(({ name, phases, seconds }) => {
      const last = phases.at(-1)?.number ?? 0;
      return {
        name,
        seconds: Math.round(gateOf(last) - gateOf(last - phases.length)),
        stated: Math.round(seconds),
      };
    }),
  };
}

/**
 * @param {string} desk
 * @param {readonly string[]} words
 */
function atDesk(desk, words) {
  return run(
    desk,
    labNetworkWords(LAB, "operator", [PROGRAM, ...words, "--ssh-config", `${openLab(LAB).sshConfig}`]),
  );
}

const results = [];
for (const size of process.env["BENCH_SMOKE"] === undefined ? SIZES : []) {
  for (const kind of KINDS) {
    results.push(await measure(size, kind));
    process.stderr.write(`${JSON.stringify(results.at(-1))}\n`);
  }
}
printDocument({ id: "B18", bench: "duration", results });
