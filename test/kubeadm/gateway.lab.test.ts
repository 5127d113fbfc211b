import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { parse } from "yaml";
import { DISTRIBUTIONS } from "#model/index.js";
import { buildPointsman } from "../repository/built.js";
import { KubeadmSite } from "./cluster.js";

// A busy machine only delays answers. A gap still shows, because DNS queries are sent once.
const site = new KubeadmSite({ name: "gateway", servers: 1, requestSeconds: 20 });

beforeAll(async () => {
  buildPointsman();
  await site.boot();
  await site.init();
});
afterAll(() => site.remove());

/** Each node's gateway, in its kernel and in its file. */
async function gateways(): Promise<readonly string[]> {
  const script = "{ ip route show default; grep -A 1 default /etc/netplan/*; } | grep -o '10[.][0-9.]*'";
  return (await Promise.all(site.nodes.map((node) => site.on(node, script)))).flatMap((text) =>
    text.split("\n"),
  );
}

describe("A real kubeadm cluster", () => {
  it("is found by `init`, and passes `check` and `verify`", async () => {
    expect(Object.values(parse(site.read("pointsman.yaml")).clusters)).toMatchObject([
      {
        distribution: "kubeadm",
        servers: [{ host: "cp1", podCidr: "10.244.11.0/24" }],
        agents: [{ host: "w1", podCidr: "10.244.21.0/24" }],
        backend: "none",
        serviceCidr: "10.96.0.0/12",
      },
    ]);
    await site.sh("pointsman check && pointsman verify");
  });

  it("saves an etcd snapshot with the command that `apply` advises", async () => {
    const { command, folder } = DISTRIBUTIONS.kubeadm.snapshots;
    await site.on("cp1", command);
    expect(await site.on("cp1", `find ${folder} -size +100k`)).toContain("snapshot.db");
  });

  it("gets a new gateway and the old one back, while its pods lose no request", async () => {
    site.write("change.yaml", "version: 1\nchanges:\n  - { hosts: role=node, gateway: 10.10.0.2 }\n");
    await site.sh("pointsman plan --change change.yaml -o plan.json");
    const since = Date.now();
    await site.sh("pointsman apply plan.json --yes --log-watch 0");
    expect(await gateways()).toEqual(Array(4).fill("10.10.0.2"));
    expect(await site.sh("curl -fsS -m 30 http://10.10.0.21:30080/")).toMatch(/^web-/);
    await site.sh("pointsman rollback --yes");
    expect(await gateways()).toEqual(Array(4).fill("10.10.0.1"));
    for (const [kind, { sent, failures }] of Object.entries(await site.requests(since))) {
      expect(sent, kind).toBeGreaterThan(0);
      expect(failures, kind).toEqual([]);
    }
  });
});
