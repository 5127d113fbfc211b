import { beforeAll, describe, expect, it, onTestFinished } from "vitest";
import { buildPointsman } from "../repository/built.js";
import { KubeadmSite } from "./cluster.js";

beforeAll(() => buildPointsman());

describe("The lab's kubeadm cluster", () => {
  it("runs with nftables and without stated routes to pods, survives a reboot, and can be rehearsed", async () => {
    const site = new KubeadmSite({ name: "copy", servers: 1, proxyMode: "nftables", podRoutes: "daemon" });
    onTestFinished(() => site.remove());
    await site.boot();
    await Promise.all(site.nodes.map((node) => site.reboot(node)));
    await site.awaitHealthy();
    expect(await site.on("w1", "nft list tables")).toContain("table ip kube-proxy");
    await site.init();
    site.write("change.yaml", "version: 1\nchanges:\n  - { hosts: role=node, gateway: 10.10.0.2 }\n");
    await site.sh("pointsman plan --change change.yaml -o plan.json");
    const rehearsal = await site.sh("pointsman rehearse plan.json --systemd --fleet pointsman.yaml --json");
    expect(JSON.parse(rehearsal).runs).toMatchObject([{ exitCode: 0, isAsPromised: true }]);
  });
});
