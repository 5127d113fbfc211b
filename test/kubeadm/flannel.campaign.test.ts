import { appendFileSync, mkdtempSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it } from "vitest";
import { type Backend, FlannelSite } from "./flannel-site.js";

const REFUSED = 3;
const HOUR = 3_600_000;
const RUN = '--yes --state ../state --ssh-config "$SSH_CONFIG"';
const OVERWRITE = "flannel.alpha.coreos.com/public-ip-overwrite";
/** A request that begins this close to a start of flanneld is lost "at a restart". */
const RESTART_MS = 10_000;
/** If set, the clusters stay up in this directory for the next run. */
const KEPT_IN = process.env["POINTSMAN_KEEP_LAB"];

interface Row {
  readonly name: string;
  /** An entry of a change file. */
  readonly entry: string;
  /** What `readState` shows only after the change. */
  readonly comes: RegExp;
  /** What it shows only before. */
  readonly goes?: RegExp;
  /** How many calls to the API may fail: all while its only server restarts, or one for each client whose node deletes an address that stays. */
  readonly lostOfApi?: number;
  /** The node whose flannel pod is restarted before the rollback. */
  readonly restarts?: string;
}

const ADDRESS: Row = {
  name: "one worker's address",
  entry: "renumber: { w1: 10.10.0.31 }",
  comes: /w1 10\.10\.0\.31/,
  goes: /10\.10\.0\.21/,
};
const SUBNET: Row = {
  name: "a new subnet",
  entry: "hosts: role=node, renumber: { from: 10.10.0.0/16, to: 10.20.0.0/16 }, gateway: 10.20.0.1",
  comes: /w2 10\.20\.0\.22/,
  goes: /10\.10\.0\./,
  lostOfApi: Number.POSITIVE_INFINITY,
};
const prefix = (name: string, length: number): Row => ({
  name,
  entry: `hosts: role=node, prefix: ${length}`,
  comes: new RegExp(`10\\.10\\.0\\.22/${length}`),
  goes: /10\.10\.0\.\d+\/16/,
  lostOfApi: 3,
});
const BRIDGE: Row = {
  name: "a NIC into a bridge",
  entry: "hosts: w2, bridge: { name: br0, ports: [eth0] }",
  comes: /br0 10\.10\.0\.22/,
  lostOfApi: 1,
  restarts: "w2",
};
const VXLAN_ROWS: readonly Row[] = [
  prefix("a wider prefix", 15),
  ADDRESS,
  SUBNET,
  BRIDGE,
  {
    name: "MTU 1400",
    entry: "hosts: [role=node, gw], link: eth0, mtu: 1400",
    comes: /FLANNEL_MTU=1350/,
    goes: /mtu (?:1450|1500)|FLANNEL_MTU=1450/,
  },
  {
    name: "a change of backend",
    entry: "cluster: kubeadm, flannelBackend: host-gw",
    comes: /"Type": *"host-gw"/,
    goes: /dev flannel\.1 onlink|\d vxlan/,
  },
];

const log = join(mkdtempSync(join(tmpdir(), "kubeadm-flannel-")), "commands.log");
let site: FlannelSite;

function useCluster(backend: Backend): void {
  beforeAll(async () => {
    process.stdout.write(`Commands and their output are in ${log}\n`);
    site = new FlannelSite(backend, { log, ...(KEPT_IN && { keptIn: join(KEPT_IN, backend) }) });
    if (!site.isUp) await site.boot();
  }, HOUR);
  beforeEach(async () => {
    await site.awaitHealthy();
    await site.init();
  }, HOUR);
  afterEach(async ({ task }) => {
    if (task.result?.state !== "fail") return;
    await site.dump();
    await site.attempt("operator", `pointsman rollback ${RUN}`);
  }, HOUR);
  afterAll(() => (KEPT_IN ? undefined : site.remove()), HOUR);
}

function plan(entry: string, code = 0, options = ""): Promise<string> {
  site.write("change.yaml", `version: 1\nchanges:\n  - { ${entry} }\n`);
  return site.sh(`pointsman plan --change change.yaml -o plan.json --state ../state ${options} 2>&1`, code);
}

/** Everything in which a change or its rollback must show. */
async function readState(): Promise<string> {
  const leases = String.raw`{.metadata.name} {.metadata.annotations.flannel\.alpha\.coreos\.com/public-ip} {.metadata.annotations.flannel\.alpha\.coreos\.com/backend-type}`;
  const parts = await Promise.all([
    site.onNodes(`ip -4 -o address | awk '{ print $2, $4 }' | sort; ip route | sort; cat /run/flannel/subnet.env /etc/netplan/*
      bridge fdb | grep 'flannel.1 dst' | sort
      { ip -o link show up; for pod in /run/netns/*; do nsenter --net=$pod ip -o link show up; done; } | grep -o 'mtu [0-9]*' | sort -u`),
    site.kubectl(`get nodes -o 'jsonpath={range .items[*]}${leases}{"\\n"}{end}'`),
    site.kubectl(
      String.raw`-n kube-flannel get configmap kube-flannel-cfg -o 'jsonpath={.data.net-conf\.json}'`,
    ),
  ]);
  return parts.flat().join("\n");
}

/** Runs a command under load, and returns its figures. The time until the cluster is healthy again counts too. */
async function measure({ lostOfApi = 0 }: Row, command: string): Promise<string> {
  const start = Date.now();
  expect
    .soft(await site.sh(`pointsman ${command} ${RUN} 2>&1`))
    .not.toMatch(/Manual steps(?! remain \(leftovers)/);
  const seconds = Math.round((Date.now() - start) / 1000);
  await site.awaitHealthy();
  const { api, ...ofPods } = await site.requests(start);
  const starts = await site.flannelStarts(start);
  const isAway = (failure: string): boolean =>
    starts.every((at) => Math.abs(Date.parse(failure.split(" ")[0] ?? "") - at) > RESTART_MS);
  const lost = Object.values(ofPods).flatMap(({ failures }) => failures);
  const sent = Object.values(ofPods).reduce((sum, count) => sum + count.sent, 0);
  appendFileSync(
    log,
    `${JSON.stringify({ starts: starts.map((at) => new Date(at)), api, ...ofPods }, null, 1)}\n`,
  );
  expect.soft(sent, command).toBeGreaterThan(0);
  expect.soft(lost.filter(isAway), `${command}: lost, not at a restart`).toEqual([]);
  expect
    .soft(api.failures.filter(isAway).length, `${command}: lost of the API`)
    .toBeLessThanOrEqual(lostOfApi);
  return `${seconds} s, lost ${lost.length}/${sent} (${lost.filter(isAway).length} not at its ${starts.length} restarts), API ${api.failed}/${api.sent}`;
}

async function applyAndRollBack(row: Row): Promise<void> {
  const before = await readState();
  expect(before).not.toMatch(row.comes);
  expect.soft(await plan(row.entry)).not.toContain("Manual steps");
  expect(JSON.parse(site.read("plan.json")).result).toBe("proved");
  const forward = await measure(row, "apply plan.json --log-watch 0");
  const after = await readState();
  expect.soft(after).toMatch(row.comes);
  if (row.goes) expect.soft(after).not.toMatch(row.goes);
  if (row.restarts) {
    await site.restartFlannel(row.restarts);
    await site.awaitHealthy();
  }
  const back = await measure(row, "rollback");
  process.stdout.write(`${expect.getState().currentTestName}: apply ${forward}; rollback ${back}\n`);
  expect(await readState()).toBe(before);
}

describe("vxlan", () => {
  useCluster("vxlan");

  it("a healthy cluster is recognised, and has no findings", async () => {
    expect(site.read("pointsman.yaml")).toContain("pod network: flannel, vxlan");
    await site.sh('pointsman collect --ssh-config "$SSH_CONFIG" --out now');
    expect(await site.sh("pointsman check --snapshot now 2>&1")).toBe("4 hosts: no findings.");
  });

  for (const row of VXLAN_ROWS) it(row.name, () => applyAndRollBack(row));

  it("public-ip-overwrite is refused, with advice that works", async ({ onTestFinished }) => {
    const annotate = (words: string) => site.kubectl(`annotate --overwrite node w1 ${OVERWRITE}${words}`);
    onTestFinished(async () => void (await annotate("-")));
    await annotate("=10.10.0.21");
    await site.init();
    const refusal = (await plan(ADDRESS.entry, REFUSED)).replace(/\s+/g, " ");
    expect(refusal).toContain(OVERWRITE);
    const advice = new Set(refusal.match(/(?<=`)kubectl [^`]+(?=`)/g));
    expect(advice.size, refusal).toBeGreaterThan(0);
    for (const command of advice) await site.on("cp1", command);
    await site.awaitHealthy();
    await site.init();
    await applyAndRollBack(ADDRESS);
  });

  it("from /16 to /8 is refused, with advice that works", async () => {
    const refusal = await plan(prefix("", 8).entry, REFUSED);
    const advised = /Change the prefix length to \/(\d+)/.exec(refusal)?.[1];
    expect(advised, refusal).toBeDefined();
    await applyAndRollBack(prefix("", Number(advised)));
  });

  it("a worker that loses its default route is refused", async () => {
    const routes = ["192.168.9.0/24", "10.20.0.0/16", "10.96.0.0/12"].map((to) => `${to} via 10.10.0.1`);
    const refusal = await plan(`hosts: w1, gateway: none, routes: { add: [${routes.join(", ")}] }`, REFUSED);
    expect(refusal.replace(/\s+/g, " ")).toMatch(/flannel on w1 .* next start.* default route/);
  });
});

describe("host-gw", () => {
  useCluster("host-gw");

  it(SUBNET.name, () => applyAndRollBack(SUBNET));

  it("a copy rehearses a restart of flannel", async () => {
    // Without a tunnel, the bridge would drop requests to node ports. The copy has no such clients.
    await plan(BRIDGE.entry, 0, "--accept harmed-programs:w2");
    const rehearsal = await site.sh("pointsman rehearse plan.json --systemd --fleet pointsman.yaml --json");
    expect(JSON.parse(rehearsal).runs).toMatchObject([{ exitCode: 0, isAsPromised: true }]);
  });
});
