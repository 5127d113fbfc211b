import { mkdtempSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { afterAll, afterEach, beforeAll, expect, it } from "vitest";
import { KubeadmSite } from "./cluster.js";
import { awaitHolders, failOver, useKubeVip } from "./kube-vip.js";
import { useVip } from "./virtual-endpoint.js";

const HOUR = 3_600_000;
const [VIP, SHOP] = ["10.10.0.100", "10.10.0.200"];
const RUN = '--yes --state ../state --ssh-config "$SSH_CONFIG"';

const log = join(mkdtempSync(join(tmpdir(), "kubeadm-election-")), "commands.log");
const site = new KubeadmSite({ name: "ke", servers: 3, log });

beforeAll(async () => {
  await site.boot();
  await useVip(site, VIP);
  await useKubeVip(site, VIP);
  await site.kubectl("expose deployment web --name shop --type LoadBalancer --port 80 --target-port 8080");
  await site.kubectl(`annotate service shop kube-vip.io/loadbalancerIPs=${SHOP}`);
  await awaitHolders(site, SHOP);
  await site.sh(`sed -i -E 's/10.10.0.1([1-3])/&,10.10.0.3\\1/' "$KNOWN_HOSTS"`);
}, HOUR);

afterEach(({ task }) => (task.result?.state === "fail" ? site.dump() : undefined), HOUR);
afterAll(() => site.remove(), HOUR);

async function plan(entry: string): Promise<void> {
  await site.awaitHealthy();
  await site.init();
  site.write("change.yaml", `version: 1\nchanges:\n  - { ${entry} }\n`);
  await site.sh("pointsman plan --change change.yaml -o plan.json --state ../state");
}

/** A kubelet reports its address every 10 s, and a run may end sooner. */
async function expectOneHolderEach(): Promise<void> {
  await sleep(12_000);
  for (const address of [VIP, SHOP]) expect.soft(await awaitHolders(site, address), address).toHaveLength(1);
  const shown = await site.kubectl("get nodes -o 'jsonpath={..status.addresses[*].address}'");
  expect.soft(shown.split(/\s+/).filter((address) => [VIP, SHOP].includes(address))).toEqual([]);
}

async function applyAndRollBack(between: () => Promise<void>): Promise<void> {
  await site.sh(`pointsman apply plan.json --guarded --log-watch 1 ${RUN}`);
  await expectOneHolderEach();
  await between();
  await site.sh(`pointsman rollback ${RUN}`);
  await expectOneHolderEach();
}

it("A failover makes no plan stale and no check fail", { timeout: HOUR }, async () => {
  await plan("hosts: role=node, prefix: 23");
  await failOver(site, SHOP);
  await failOver(site, VIP);
  await site.sh('pointsman collect --ssh-config "$SSH_CONFIG" --out ../failed-over');
  await site.sh("pointsman check --snapshot ../failed-over");
  await applyAndRollBack(() => failOver(site, SHOP));
});

it("The holder gets a new address, and the rollback adds no elected one", { timeout: HOUR }, async () => {
  const [holder = ""] = await awaitHolders(site, VIP);
  await plan(`renumber: { ${holder}: 10.10.0.3${holder.slice(-1)} }`);
  await applyAndRollBack(async () => {
    if ((await awaitHolders(site, VIP)).includes(holder)) await failOver(site, VIP);
  });
});
