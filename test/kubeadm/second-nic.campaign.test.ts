import { mkdtempSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, afterEach, beforeAll, expect, it } from "vitest";
import { EXIT } from "#output/terminal/index.js";
import { HAS_NARROW_RULE } from "../builders/lab-login.js";
import { KubeadmSite } from "./cluster.js";

const HOUR = 3_600_000;
const RUN = '--yes --state ../state --ssh-config "$SSH_CONFIG"';

const log = join(mkdtempSync(join(tmpdir(), "kubeadm-second-nic-")), "commands.log");
const keptIn = process.env["POINTSMAN_KEEP_LAB"];
const site = new KubeadmSite({
  name: "ksn",
  servers: 3,
  hasSecondNic: true,
  log,
  keptIn: keptIn && join(keptIn, "ksn"),
});

beforeAll(async () => {
  process.stdout.write(`Commands and their output are in ${log}\n`);
  if (!site.isUp) await site.boot();
  await site.init();
}, HOUR);
afterEach(({ task }) => (task.result?.state === "fail" ? site.dump() : undefined), HOUR);
afterAll(() => (keptIn ? undefined : site.remove()), HOUR);

it("the cluster moves to the second NIC, and stays there through a later change", async () => {
  await apply("cluster: NAME, nodeNetwork: 10.30.0.0/24");
  await expectClusterOn("10.30.0");
  expect(await site.on("w1", "ip route show default")).toContain("via 10.10.0.1");
  await plan("cluster: NAME, nodeNetwork: 10.30.0.0/24");
  expect(JSON.parse(site.read("plan.json")).result).toBe("nothing-to-do");
  await apply("hosts: role=node, routes: { add: [10.60.0.0/16 via 10.10.0.2] }");
  await expectClusterOn("10.30.0");
});

it("it moves back", async () => {
  await apply("cluster: NAME, nodeNetwork: 10.10.0.0/24");
  await expectClusterOn("10.10.0");
});

it("each node passes a trial boot", async () => {
  const readBoots = () =>
    Promise.all(site.nodes.map((node) => site.on(node, "cat /proc/sys/kernel/random/boot_id")));
  const before = await readBoots();
  // The lab's pod network adds its masquerading rule from a unit, where no check can see it. Only root can read netplan's files.
  const unseen = HAS_NARROW_RULE ? ["firewall", "files"] : ["firewall"];
  const accepted = site.nodes
    .flatMap((node) => unseen.map((what) => `--accept reboot-${node}-${what}`))
    .join(" ");
  await apply("hosts: role=node, routes: { add: [10.70.0.0/16 via 10.10.0.2] }", `--reboot all ${accepted}`);
  expect((await readBoots()).filter((id) => before.includes(id))).toEqual([]);
  expect(await site.kubectl("get nodes")).not.toContain("SchedulingDisabled");
});

function plan(entry: string): Promise<string> {
  site.write("change.yaml", `version: 1\nchanges:\n  - { ${entry.replace("NAME", findName())} }\n`);
  return site.sh("pointsman plan --refresh --change change.yaml -o plan.json --state ../state");
}

function findName(): string {
  return /^clusters:\n(?: *#.*\n)* {2}([\w-]+):/m.exec(site.read("pointsman.yaml"))?.[1] ?? "";
}

/** Prints the lost and the sent requests. */
async function apply(entry: string, options = ""): Promise<void> {
  await plan(entry);
  const start = Date.now();
  await site.sh(`pointsman apply plan.json --guarded --sync --log-watch 0 ${options} ${RUN}`, EXIT.done);
  const seconds = Math.round((Date.now() - start) / 1000);
  const counts = Object.entries(await site.requests(start));
  const lost = counts.map(([kind, { failed, sent }]) => `${kind} ${failed}/${sent}`);
  const times = counts.flatMap(([kind, { failures }]) => failures.map((each) => `  ${each} (${kind})\n`));
  process.stdout.write(`${entry}: ${seconds} s, lost ${lost.join(", ")}\n${times.toSorted().join("")}`);
  await site.awaitHealthy();
}

/** The Nodes, the API's endpoints, etcd's peers and the routes to pods. */
async function expectClusterOn(network: string): Promise<void> {
  const texts = await Promise.all([
    site.kubectl("get nodes -o 'jsonpath={..addresses}'"),
    site.kubectl("get endpointslice kubernetes -o 'jsonpath={..addresses}'"),
    site.on("cp2", "grep advertise-peer-urls /etc/kubernetes/manifests/etcd.yaml"),
    site.on("w1", "ip route show root 10.244.0.0/16 | grep via"),
  ]);
  const networks = texts.map((text) => [...new Set(text.match(/\b10\.[13]0\.0\b/g))]);
  expect(networks).toEqual(texts.map(() => [network]));
}
