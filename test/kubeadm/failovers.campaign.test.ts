import { mkdtempSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import * as fc from "fast-check";
import { afterAll, afterEach, beforeAll, expect, it } from "vitest";
import { EXIT } from "#output/terminal/index.js";
import { restartKubeVip } from "./kube-vip.js";
import { ProgramSite, SETUPS } from "./program-site.js";

const HOUR = 3_600_000;
const RUN = '--yes --state ../state --ssh-config "$SSH_CONFIG"';
const SEEDS = Array.from({ length: 20 }, (_, index) => index + 1);

const log = join(mkdtempSync(join(tmpdir(), "kubeadm-failovers-")), "commands.log");
const site = new ProgramSite(SETUPS["kube-vip"], log, process.env["POINTSMAN_KEEP_LAB"]);

/** The times are seconds after the start of phase 1. */
const TRIAL = fc.record({
  job: fc.constantFrom("prefix", "prefix", "address"),
  failovers: fc.tuple(fc.nat(30), fc.nat(30)),
  killAt: fc.nat(30),
  ending: fc.constantFrom("done", "rollback", "kill, resume", "kill, rollback"),
});

beforeAll(async () => {
  process.stdout.write(`Commands and their output are in ${log}\n`);
  if (!site.isUp) await site.boot();
  // No request is counted here, and the clients take half of the cluster's CPU time.
  await site.kubectl("delete daemonset client --ignore-not-found");
}, HOUR);
afterEach(({ task }) => (task.result?.state === "fail" ? site.dump() : undefined), HOUR);
afterAll(() => (site.design.keptIn ? undefined : site.remove()), HOUR);

it.each(SEEDS)("seed %i: each address ends with one holder", async (seed) => {
  const [trial] = await fc.sample(fc.noBias(TRIAL), { seed, numRuns: 1 });
  if (trial === undefined) throw new Error("fast-check gave no value.");
  const { job, failovers, killAt, ending } = trial;
  await restartKubeVip(site);
  await site.expectOneHolderEach();
  await site.init();
  site.write("change.yaml", `version: 1\nchanges:\n  - { ${await entryFor(job)} }\n`);
  // The last run's journal tells its probes from traffic in use. It goes afterwards, so that `started` sees only the new one.
  await site.sh("pointsman plan --change change.yaml -o plan.json --state ../state && rm -rf ../state");
  const started = `timeout 300 sh -c 'until grep -qs -e -p1 ../state/*/runs/*/journal*; do sleep 0.2; done'`;
  const kill = ending.startsWith("kill") ? `${started}; sleep ${killAt}; kill -9 $!;` : "";
  const [applied] = await Promise.all([
    site.attempt("operator", `pointsman apply plan.json --guarded --log-watch 0 ${RUN} & ${kill} wait $!`),
    ...failovers.map((seconds, index) => site.sh(started).then(() => stopHolder(index, seconds))),
  ]);
  const command = ending.split(" ").at(-1);
  const last = command === "done" ? applied : await site.attempt("operator", `pointsman ${command} ${RUN}`);
  process.stdout.write(`seed ${seed}: ${JSON.stringify(trial)} exited ${applied.code}, ${last.code}\n`);
  await site.expectOneHolderEach();
  expect(last.code, last.stdout + last.stderr).toBe(EXIT.done);
});

/** Each job goes back and forth between two states, so any run can follow any other. */
async function entryFor(job: string): Promise<string> {
  // `init` starts at the first server's address, so that one stays.
  const holder = (await site.findHolder()).replace("cp1", "cp2");
  const own = await site.readAddress(holder);
  const [, third, fourth, length] = /^10\.10\.(\d+)\.(\d+)\/(\d+)$/.exec(own) ?? [];
  return job === "prefix"
    ? `hosts: role=node, prefix: ${length === "16" ? 15 : 16}`
    : `renumber: { ${holder}: 10.10.${third === "0" ? 1 : 0}.${fourth} }`;
}

/** kube-vip releases its Leases when it is told to end. Its kubelet starts it again. */
async function stopHolder(index: number, seconds: number): Promise<void> {
  await sleep(seconds * 1000);
  const { hostname } = new URL(site.setup.urls[index] ?? "");
  const script = `ip -o address show to ${hostname} | grep -q . && kill $(pidof kube-vip)`;
  await Promise.all(site.nodes.map((node) => site.attempt(node, script)));
}
