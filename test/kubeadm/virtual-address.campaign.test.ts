import { appendFileSync, mkdtempSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, afterEach, beforeAll, expect, it } from "vitest";
import { KubeadmSite } from "./cluster.js";
import { useKubeVip } from "./kube-vip.js";
import { useVip } from "./virtual-endpoint.js";

const SERVERS = Number(process.env["POINTSMAN_SERVERS"] ?? 1);
const HOUR = 3_600_000;
const VIP = "10.10.0.100";
const RUN = '--yes --state ../state --ssh-config "$SSH_CONFIG"';

const log = join(mkdtempSync(join(tmpdir(), "kubeadm-vip-")), "commands.log");
const site = new KubeadmSite({ name: "kv", servers: SERVERS, log });
const servers = site.nodes.slice(0, SERVERS);

function onEach(hosts: readonly string[], script: string): Promise<readonly string[]> {
  return Promise.all(hosts.map((host) => site.on(host, script)));
}

beforeAll(async () => {
  await site.boot();
  await useVip(site, VIP);
  await onEach(
    ["gw", "gw2"],
    "sed -i -E 's,10.10(.0../24),&\\, 10.20\\1,' /etc/netplan/50-lan.yaml && netplan apply",
  );
  await site.sh(`sed -i -E 's/10.10(.0.[12][1-9])/&,10.20\\1/' "$KNOWN_HOSTS"`);
}, HOUR);

afterEach(async ({ task }) => {
  await onEach(servers, "journalctl -n 150 -u keepalived");
  if (task.result?.state === "fail") await site.dump();
}, HOUR);

afterAll(() => site.remove(), HOUR);

/** The addresses that nodes have, and those in their files and in ConfigMaps. A member ignores `--initial-cluster` once it has joined. */
async function readState(): Promise<string> {
  const held = await onEach(site.nodes, "ip -o -4 address show eth0 | awk '{ print $4 }'");
  const files = await onEach(
    site.nodes,
    `find /etc/kubernetes /etc/keepalived -type f | sort | xargs sha256sum
    grep -rE '10[.][12]0[.]0[.]' /etc/kubernetes /etc/keepalived | grep -v initial-cluster= | sort`,
  );
  const maps = await site.kubectl("get configmaps -A -o yaml | grep -E '10[.][12]0[.]0[.]'");
  return [...held.flatMap((each) => each.split("\n")).sort(), ...files, maps].join("\n");
}

/** Returns how many requests of the pods failed. */
async function run(command: string, code = 0): Promise<Readonly<Record<string, number>>> {
  const start = Date.now();
  await site.sh(`pointsman ${command} ${RUN}`, code);
  const counts = await site.requests(start);
  appendFileSync(log, `${JSON.stringify(counts)}\n`);
  await site.awaitHealthy();
  return Object.fromEntries(Object.entries(counts).map(([kind, { failed }]) => [kind, failed]));
}

async function moveAndRollBack(entry: string, to: string, lost: object): Promise<void> {
  await site.awaitHealthy();
  await site.init();
  const before = await readState();
  site.write("change.yaml", `version: 1\nchanges:\n  - { ${entry} }\n`);
  expect(await site.sh("pointsman plan --change change.yaml -o plan.json --state ../state")).not.toContain(
    "Manual steps",
  );
  expect.soft(await run("apply plan.json --guarded --log-watch 1")).toMatchObject(lost);
  const after = await readState();
  expect.soft(after).not.toContain(VIP);
  expect.soft(after).toContain(`controlPlaneEndpoint: ${to}:6443`);
  expect.soft(after.split("\n").filter((line) => line === `${to}/32`)).toHaveLength(1);
  await expectProxiesAt(to);
  expect.soft(await run("rollback")).toMatchObject(lost);
  expect(await readState()).toBe(before);
  await expectProxiesAt(VIP);
}

/** A kube-proxy that has lost its API server stays Ready. */
async function expectProxiesAt(address: string): Promise<void> {
  const peers = await onEach(site.nodes, "ss -Htnp state established | awk '/kube-proxy/ { print $4 }'");
  for (const each of peers) expect.soft(each).toContain(`${address}:6443`);
}

const NONE = { service: 0, big: 0, dns: 0 };
const moveAlone = (): Promise<void> =>
  moveAndRollBack("cluster: kubeadm, vip: 10.10.0.101", "10.10.0.101", { ...NONE, api: 0 });

it("keepalived's address moves and comes back", moveAlone, HOUR);

it("A renumbering takes it along, and back", { timeout: HOUR }, () =>
  moveAndRollBack(
    "hosts: role=node, renumber: { from: 10.10.0.0/24, to: 10.20.0.0/24 }, gateway: 10.20.0.1",
    "10.20.0.100",
    NONE,
  ),
);

it("A static pod's address moves and comes back", { timeout: HOUR }, async () => {
  await useKubeVip(site, VIP);
  await moveAlone();
});
