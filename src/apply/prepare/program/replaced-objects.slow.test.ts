import { expect, it } from "vitest";
import { controlPlane, onServers, storedPlan } from "../../../../test/builders/control-plane.js";
import { planGuarded, withManifests } from "../../../../test/kubernetes/plan-guarded.js";
import { kubeVip, POOLS } from "../../../../test/kubernetes/pool-manifests.js";
import { runPhases, runStep } from "../../../../test/run/run-parts.js";
import { replayWhole } from "./ready-plan.js";
import { listReplacedObjects } from "./replaced-objects.js";

const SERVERS = ["s1", "s2", "s3"].map((host) => ({ host, unit: "k3s" }));
const [OLD, NEW] = ["10.0.0.200-10.0.0.209", "10.0.0.210-10.0.0.219"];
const LAN = POOLS.metallb(OLD);
const POOL = { resource: "ipaddresspool.metallb.io", namespace: "default", name: "lan" };

const readyFor = (after: string) => replayWhole(storedPlan(planGuarded(withManifests(LAN, after))), "");

it.each([
  ["a new range", POOLS.metallb(NEW), [{ servers: SERVERS, objects: [POOL] }]],
  [
    "a pool that makes way for another",
    POOLS.metallb(NEW, "more"),
    expect.arrayContaining([expect.objectContaining({ objects: expect.arrayContaining([POOL]) })]),
  ],
  ["a second pool", LAN + POOLS.metallb(NEW, "more"), []],
  ["a new key", LAN.replace("addresses:", "avoidBuggyIPs: true, addresses:"), []],
])("The objects that a source could restore are listed for %s", (_, after, expected) => {
  expect(listReplacedObjects(readyFor(after), { phases: [] })).toEqual(expected);
});

it("A new backend replaces flannel's ConfigMap", () => {
  const step = runStep("s2", ["node-backend rke2-server kube-system cfg host-gw"]);
  const ready = readyFor(LAN + POOLS.metallb(NEW, "more"));
  expect(listReplacedObjects(ready, { phases: runPhases({ steps: [step] }) })).toEqual([
    { servers: SERVERS, objects: [{ resource: "configmap", namespace: "kube-system", name: "cfg" }] },
  ]);
});

it("A new virtual IP replaces kube-vip's DaemonSet", () => {
  const files = {
    ...controlPlane(
      { ofCluster: "vip: 10.0.0.100", settings: onServers("disable: [servicelb]\n") },
      "before",
    ),
    "change.yaml": "version: 1\nchanges: [{ cluster: c, vip: 10.0.0.101 }]\n",
  };
  const plan = planGuarded(files, kubeVip("address=10.0.0.100", "cp_enable", "vip_arp"));
  expect(listReplacedObjects(replayWhole(storedPlan(plan), ""), { phases: [] })).toEqual([
    {
      servers: SERVERS,
      objects: [{ resource: "daemonset.apps", namespace: "kube-system", name: "kube-vip-ds" }],
    },
  ]);
});
