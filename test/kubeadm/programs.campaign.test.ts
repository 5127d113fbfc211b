import { mkdtempSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it } from "vitest";
import { EXIT } from "#output/terminal/index.js";
import type { PlanFile } from "#plan/file/index.js";
import { findLongestSilence, findOutages, isDeclared, listGapsOfCaveats, type Outage } from "./outages.js";
import { birdPeer, ProgramSite, SETUPS } from "./program-site.js";

const HOUR = 3_600_000;
const RUN = '--yes --state ../state --ssh-config "$SSH_CONFIG"';

const log = join(mkdtempSync(join(tmpdir(), "kubeadm-programs-")), "commands.log");
let site: ProgramSite;

/** Each gives an entry of a change file for the node that now holds the first moving address, or else a worker. */
const JOBS: Readonly<Record<string, (node: string) => string>> = {
  "a new prefix length": () => "hosts: role=node, prefix: 15",
  "one node's address": (node) =>
    `renumber: { ${node}: 10.10.1.${node.replace("cp", "1").replace("w", "2")} }`,
  "a NIC into a bridge": (node) => `hosts: ${node}, bridge: { name: br0, ports: [eth0] }`,
  "a new subnet": () => "hosts: [role=node, gw], renumber: { from: 10.10.0.0/16, to: 10.20.0.0/16 }",
};

describe.each(Object.entries(SETUPS))("%s", (_, setup) => {
  beforeAll(async () => {
    process.stdout.write(`Commands and their output are in ${log}\n`);
    site = new ProgramSite(setup, log, process.env["POINTSMAN_KEEP_LAB"]);
    if (!site.isUp) await site.boot();
  }, HOUR);
  beforeEach(async () => {
    await site.awaitHealthy();
    await site.init();
  }, HOUR);
  afterEach(({ task }) => (task.result?.state === "fail" ? site.dump() : undefined), HOUR);
  afterAll(() => (site.design.keptIn ? undefined : site.remove()), HOUR);

  it("a healthy cluster has no findings", async () => {
    await site.sh('pointsman collect --ssh-config "$SSH_CONFIG" --out ../now');
    expect(await site.sh("pointsman check --snapshot ../now 2>&1")).toMatch(/^\d hosts: no findings\.$/);
  });

  const jobs = Object.entries(JOBS).filter(([job]) => !("isRouted" in setup) || job === "one node's address");
  it.each(jobs)("%s", async (_, entryFor) => {
    await plan(entryFor(await site.findHolder()));
    const before = await site.readState();
    await measure("apply plan.json --guarded --log-watch 0", EXIT.done);
    expect.soft(await site.readState()).not.toBe(before);
    await measure("rollback", EXIT.done);
    expect(await site.readState()).toBe(before);
  });
});

/** What the operator does if a refusal has these words. */
const ADVICE: Readonly<Record<string, (text: string) => Promise<unknown>>> = {
  "stranded-service": async (text) => {
    const [recreate] = /kubectl -n [^`]+ replace --force -f -/.exec(text) ?? [];
    const widen = "sed -i -E 's,10.10(.0../16),&\\, 10.20\\1,' /etc/netplan/50-lan.yaml && netplan apply";
    await site.on("gw", widen);
    await site.on("cp1", `export KUBECONFIG=/etc/kubernetes/admin.conf; ${recreate}`);
    await sleep(120_000);
  },
  vip_interface: async () => {
    const remove = "sed -i '/name: vip_interface/,+1d' /etc/kubernetes/manifests/kube-vip.yaml";
    await Promise.all(
      site.nodes.filter((node) => node.startsWith("cp")).map((node) => site.on(node, remove)),
    );
    await site.restartAgents();
  },
  "bridge-nf-call-iptables": () => {
    const script = `[ ! -e /sys/class/net/cni0 ] || ip link set cni0 type bridge nf_call_iptables 1
      sysctl -w net.bridge.bridge-nf-call-iptables=0`;
    return Promise.all(site.nodes.map((node) => site.on(node, script)));
  },
  "bgp-neighbour": () =>
    site.feed("gw", "cat >>/etc/bird/bird.conf && birdc configure", `${birdPeer("10.10.1.21")}\n`),
};

/** Follows the advice, each once, for as long as the plan is refused. */
async function plan(entry: string, advice = Object.entries(ADVICE)): Promise<void> {
  const command = `echo '{ version: 1, changes: [{ ${entry} }] }' >change.yaml
    pointsman plan --change change.yaml -o plan.json --state ../state 2>&1`;
  const { code, stdout } = await site.attempt("operator", command);
  if (code === EXIT.done) return;
  const text = stdout.replace(/\s+/g, " ");
  const given = advice.find(([words]) => text.includes(words));
  if (given === undefined) throw new Error(stdout);
  await given[1](text);
  await site.expectOneHolderEach();
  await site.init();
  await plan(
    entry,
    advice.filter((each) => each !== given),
  );
}

/** Runs a command, judges what the clients lost, and then whether all works from scratch. */
async function measure(command: string, code: number): Promise<void> {
  const start = Date.now();
  const stopWatching = site.watchRequests();
  const run = await site.attempt("operator", `pointsman ${command} ${RUN} 2>&1`);
  const seconds = Math.round((Date.now() - start) / 1000);
  await sleep(site.setup.settleSeconds * 1000);
  const requests = await stopWatching();
  const outages = await judgeOutages(findOutages(requests), start, code !== EXIT.done);
  const lost = requests.filter(({ isAnswered }) => !isAnswered).length;
  const silences = site.setup.urls.map((url) => `; ${url} silent for ${findLongestSilence(requests, url)} s`);
  process.stdout.write(
    `${expect.getState().currentTestName}, ${command}: ${seconds} s, lost ${lost}/${requests.length}${silences.join("")}\n${outages.map(({ line }) => line).join("")}`,
  );
  expect(run.code, run.stdout).toBe(code);
  expect.soft(requests.length).toBeGreaterThan(0);
  expect.soft(outages.flatMap(({ line, excuse }) => (excuse === "none" ? line : []))).toEqual([]);
  await site.expectOneHolderEach();
  await site.restartAgents();
  await site.expectOneHolderEach();
}

/** Says for each outage whether a gap of its phase allows it, or a caveat. A rollback may undo several phases at once. */
async function judgeOutages(outages: readonly Outage[], sinceMs: number, isRollback: boolean) {
  const phasesAt = await readPhases(sinceMs);
  const { gaps = [], caveats = [] }: PlanFile = JSON.parse(site.read("plan.json"));
  return outages.map((outage) => {
    const { client, target, startMs, seconds, lost } = outage;
    const phases = phasesAt(startMs);
    const ofPhase = gaps.filter(({ phase }) => isRollback || phases.some((each) => each === phase));
    const [excuse = "none"] = [...ofPhase, ...listGapsOfCaveats(caveats)]
      .filter((gap) => isDeclared(outage, gap))
      .map(({ cause }) => cause);
    const when = `${new Date(startMs).toISOString()}, phase ${phases.join("-")}`;
    return { excuse, line: `  ${when}: ${client} lost ${lost} to ${target} in ${seconds} s (${excuse})\n` };
  });
}

/** The phases in which a request that began at a time may have been lost, from the journal. */
async function readPhases(sinceMs: number): Promise<(startMs: number) => readonly number[]> {
  const lines = (await site.sh("cat ../state/*/runs/*/journal*")).split("\n");
  const marks = lines
    .map((line) => JSON.parse(line))
    .filter(({ kind, verb }) => kind === "intent" && ["arm", "switch", "revert"].includes(verb))
    .map(({ time, record }) => ({ atMs: Date.parse(time), phase: Number(/-p(\d+)/.exec(record)?.[1]) }))
    .filter(({ atMs, phase }) => atMs >= sinceMs && phase > 0);
  const at = (ms: number): number => marks.findLast(({ atMs }) => atMs <= ms)?.phase ?? 0;
  return (startMs) => [...new Set([at(startMs), at(startMs + 3000)])];
}
