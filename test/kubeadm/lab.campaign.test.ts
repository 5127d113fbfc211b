import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { KubeadmSite } from "./cluster.js";

const site = new KubeadmSite({ name: "copy", servers: 1, proxyMode: "nftables", podRoutes: "daemon" });

beforeAll(async () => {
  await site.boot();
  await site.init();
}, 600_000);

afterAll(() => site.remove(), 120_000);

describe("A cluster with nftables, and a daemon that routes to pods", () => {
  it("is as predicted, also after a reboot", async () => {
    await site.reboot("w1");
    await site.awaitHealthy();
    expect(await site.on("w1", "nft list tables")).toContain("table ip kube-proxy");
    const { counts } = JSON.parse(await site.sh("pointsman verify --json"));
    expect(counts).toMatchObject({ differs: 0, nothingExpected: 0 });
  });

  it("fails `verify` without CoreDNS, and with a kubelet that dials a wrong port", async () => {
    await site.kubectl("-n kube-system scale deployment coredns --replicas 0");
    await site.kubectl("-n kube-system delete pods -l k8s-app=kube-dns");
    await site.on("w1", "sed -i s/:6443/:6444/ /etc/kubernetes/kubelet.conf && systemctl restart kubelet");
    const { components } = JSON.parse(await site.sh("pointsman verify --json", 3));
    expect(components).toContainEqual(expect.objectContaining({ name: "coredns" }));
    expect(components).toContainEqual({ host: "w1", name: "kubelet", state: "disconnected" });
  });
});

describe("A copy of that cluster", () => {
  // Only the operator's files are needed from here on.
  beforeAll(async () => {
    for (const node of site.nodes) await site.sh(`pointsman lab kill "$LAB" ${node}`);
  });

  it.each([
    ["a new gateway without Kubernetes", "hosts: role=node, gateway: 10.10.0.2", "--no-kubernetes"],
    ["a new address of its control plane", "renumber: { cp1: 10.10.0.31 }", ""],
  ])("rehearses %s", async (_, change, option) => {
    site.write("change.yaml", `version: 1\nchanges:\n  - { ${change} }\n`);
    await site.sh("pointsman plan --change change.yaml -o plan.json --no-refresh");
    const rehearsal = await site.sh(
      `pointsman rehearse plan.json --systemd --fleet pointsman.yaml --json ${option}`,
    );
    expect(JSON.parse(rehearsal).runs).toMatchObject([{ exitCode: 0, isAsPromised: true }]);
  });
});
