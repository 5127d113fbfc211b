import { expect, it } from "vitest";
import { DISTRIBUTIONS } from "#model/index.js";
import { KubeadmSite } from "../kubeadm/cluster.js";
import { APPLY, Desk, keptIn } from "./desk.js";

const site = new KubeadmSite({ name: "evict", servers: 1, podRoutes: "daemon", keptIn: keptIn("evict") });
const desk = new Desk(site, site.nodes);

/** Starts a controller with a pod on `w1` that has an `emptyDir`. */
async function create(kind: string, name: string, hostNetwork: boolean): Promise<void> {
  const container = {
    name,
    image: "localhost/lab/busybox:1",
    command: ["sleep", "9000"],
    volumeMounts: [{ name: "data", mountPath: "/data" }],
  };
  const spec = {
    hostNetwork,
    nodeSelector: { "kubernetes.io/hostname": "w1" },
    terminationGracePeriodSeconds: 1,
    containers: [container],
    volumes: [{ name: "data", emptyDir: {} }],
  };
  const labels = { app: name };
  const manifest = {
    apiVersion: "apps/v1",
    kind,
    metadata: { name },
    spec: { selector: { matchLabels: labels }, template: { metadata: { labels }, spec } },
  };
  await site.feed("cp1", `${DISTRIBUTIONS.kubeadm.kubectl} apply -f -`, JSON.stringify(manifest));
  await site.kubectl(`rollout status ${kind}/${name} --timeout 120s`);
}

it("A node's move stops at a pod that would lose its `emptyDir`, and only that pod loses it", async () => {
  const listData = (pod: string): Promise<string> => site.kubectl(`exec ${pod} -- busybox ls /data`);
  await create("StatefulSet", "inner", false);
  await create("DaemonSet", "agent", true);
  await desk.plan("renumber: { w1: 10.10.0.31 }");
  await desk.run(`${APPLY} --check`);

  await create("StatefulSet", "cache", true);
  for (const pod of ["inner-0", "cache-0"]) await site.kubectl(`exec ${pod} -- busybox touch /data/mine`);
  await desk.stops(APPLY, "empty-dir:default/cache-0");
  expect(await listData("cache-0")).toBe("mine");
  await desk.run(`${APPLY} --check --drain`);

  await desk.run(`${APPLY} --accept empty-dir:default/cache-0`);
  await site.kubectl("rollout status StatefulSet/cache --timeout 120s");
  expect([await listData("inner-0"), await listData("cache-0")]).toEqual(["mine", ""]);
});
