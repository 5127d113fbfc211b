import { mkdtempSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, it } from "vitest";
import { KubeadmSite } from "./cluster.js";

const ROLLED_BACK = 4;
const HOUR = 3_600_000;
const RUN = '--yes --state ../state --ssh-config "$SSH_CONFIG"';
const CONFIG = "/etc/cni/net.d/10-pods.conflist";

const log = join(mkdtempSync(join(tmpdir(), "kubeadm-mtu-")), "commands.log");
const site = new KubeadmSite({ name: "km", servers: 1, log });

beforeAll(async () => {
  await site.boot();
  await site.on("w1", `sed -i /mtu/d ${CONFIG}`);
  await site.init();
}, HOUR);

afterAll(() => site.remove(), HOUR);

function onNodes(script: string): Promise<readonly string[]> {
  return Promise.all(site.nodes.map(async (node) => (await site.on(node, script)).trim()));
}

/** All interfaces of the nodes and their pods, among them a new pod on each node, have this MTU, and no request was lost. */
async function expectMtuAfter(command: string, code: number, mtu: number): Promise<void> {
  const start = Date.now();
  expect.soft(await site.sh(command, code)).not.toContain("Manual steps remain");
  expect.soft(Object.values(await site.requests(start)).flatMap(({ failures }) => failures)).toEqual([]);
  for (const nodeName of site.nodes) {
    const overrides = JSON.stringify({ spec: { nodeName } });
    await site.kubectl(
      `run ${nodeName}-${mtu} --image localhost/lab/busybox:1 --overrides '${overrides}' --command sleep 1000`,
    );
  }
  await site.awaitHealthy();
  const links = "ip -o link show up; for pod in /run/netns/*; do nsenter --net=$pod ip -o link show up; done";
  const mtus = await onNodes(`{ ${links}; } | grep -v LOOPBACK | grep -o 'mtu [0-9]*' | sort -u`);
  expect.soft(mtus).toEqual(site.nodes.map(() => `mtu ${mtu}`));
}

it("lowers the MTU below that of running pods, and rolls that back", { timeout: HOUR }, async () => {
  const configs = await onNodes(`cat ${CONFIG}`);
  site.write(
    "change.yaml",
    "version: 1\nchanges: [{ hosts: [role=node, gw, gw2], link: eth0, mtu: 1400 }]\n",
  );
  await site.sh("pointsman plan --change change.yaml -o plan.json");
  await expectMtuAfter(`pointsman apply plan.json ${RUN} --log-watch 1`, 0, 1400);
  await expectMtuAfter(`pointsman rollback ${RUN}`, ROLLED_BACK, 1500);
  expect(await onNodes(`cat ${CONFIG}`)).toEqual(configs);
});
