import { describe, expect, it } from "vitest";
import type { NodeComponent } from "#model/index.js";
import { EXIT } from "#output/terminal/index.js";
import { controlPlane, storedPlan } from "../../../test/builders/control-plane.js";
import { planChangeFile, planLiveChange } from "../../../test/builders/plan-change-file.js";
import type { Files } from "../../../test/builders/plan-files.js";
import { writeSite } from "../../../test/builders/written-site.js";

const HOSTS = ["s1", "s2", "s3", "a1"];
const MOVE = "cluster: c, nodeNetwork: 10.30.0.0/24";

/** The cluster of `controlPlane`, whose nodes also have `eth1` in 10.30.0.0/24. */
function siteWith(distribution: "k3s" | "kubeadm", entry: string, settings = ""): Files {
  const ofCluster =
    distribution === "k3s" ? "" : "distribution: kubeadm, backend: none, podCidr: 10.244.0.0/16";
  const files = controlPlane({ ofCluster, settings: (host) => (host === "s1" ? settings : "") });
  const ports = HOSTS.map((host) => `{ host: ${host}, link: eth1 }`);
  const fleet = (files["pointsman.yaml"] ?? "")
    .replaceAll(/networkd: (\w+)\.network/g, "networkd: $1/etc/systemd/network")
    .replaceAll(/, \{ k3s: [^}]*\}/g, distribution === "k3s" ? "$&" : "")
    .replace("segments: {", `segments: { fast: { ports: [${ports}] },`);
  const networks = HOSTS.flatMap((host, index) => [
    [`${host}/etc/systemd/network/lan.network`, files[`./${host}.network`]],
    [
      `${host}/etc/systemd/network/fast.network`,
      `[Match]\nName=eth1\n[Network]\nAddress=10.30.0.${11 + index}/24\n`,
    ],
  ]);
  const change = `version: 1\nchanges:\n  - { ${entry} }\n`;
  return { ...files, ...Object.fromEntries(networks), "pointsman.yaml": fleet, "change.yaml": change };
}

/** The nodes whose address the plan moves, each with the new one. */
function listMoves(result: ReturnType<typeof planChangeFile>): readonly string[] {
  const { before, after } = storedPlan(result);
  return [...after.hosts.values()].flatMap(({ id, etcdPeer, owners }) => {
    const old = before.hosts.get(id);
    const isMoved = old?.etcdPeer !== etcdPeer || old?.owners?.nodeIp !== owners?.nodeIp;
    return isMoved ? id : [];
  });
}

function withComponents(host: string, ...components: readonly NodeComponent[]): Files {
  return { [`state/hosts/${host}/components.json`]: JSON.stringify(components) };
}

describe("`nodeNetwork` on k3s", () => {
  it("moves the node addresses, flannel and the join URL, and keeps the names for outsiders", async () => {
    const site = writeSite(siteWith("k3s", MOVE, "advertise-address: 10.0.0.11\ntls-san: [10.0.0.11]\n"));
    const { stdout } = await site.run("edit --change change.yaml");
    const added = stdout.split("\n").filter((line) => /^\+[^+]/.test(line));
    expect(added).toEqual(
      expect.arrayContaining([
        "+node-ip: 10.30.0.14",
        "+flannel-iface: eth1",
        "+server: https://10.30.0.11:6443",
        "+advertise-address: 10.30.0.11",
      ]),
    );
    expect(added.join()).not.toMatch(/tls-san|Gateway/);
  });

  it("is proved", () => {
    expect(storedPlan(planChangeFile(siteWith("k3s", MOVE))).plan.result).toBe("proved");
  });
});

describe("`nodeNetwork` on kubeadm", () => {
  it("moves each node, and edits no file", () => {
    const result = planChangeFile(siteWith("kubeadm", MOVE));
    expect(listMoves(result).toSorted()).toEqual(HOSTS.toSorted());
    expect(storedPlan(result).plan.files).toEqual([]);
  });

  it("leaves out a worker whose kubelet is there already", () => {
    const kubelet = withComponents("a1", { name: "kubelet", state: "running", nodeIp: "10.30.0.14" });
    expect(listMoves(planLiveChange({ ...siteWith("kubeadm", MOVE), ...kubelet }))).toEqual([
      "s1",
      "s2",
      "s3",
    ]);
  });

  it("takes a route to pods along, at whichever address of its node it points", async () => {
    const files = siteWith("kubeadm", "cluster: c, nodeNetwork: 10.0.0.0/24");
    const path = "s1/etc/systemd/network/fast.network";
    const route = (to: string) => `[Route]\nDestination=${to}\nGateway=10.30.0.14\n`;
    const site = writeSite({ ...files, [path]: files[path] + route("10.244.4.0/24") + route("10.9.0.0/16") });
    const { stdout } = await site.run("edit --change change.yaml");
    expect(stdout).toMatch(/^\+Gateway=10\.0\.0\.14$/m);
    expect(stdout).not.toMatch(/^[-+]Destination=10\.9\./m);
  });

  it("is refused if etcd is a service", () => {
    const etcd = withComponents("s2", { name: "etcd", state: "running", isService: true });
    expect(planLiveChange({ ...siteWith("kubeadm", MOVE), ...etcd })).toMatchObject({
      file: null,
      outcome: { why: expect.stringMatching(/`s2`.*kubespray/) },
    });
  });
});

describe.each(["k3s", "kubeadm"] as const)("On %s,", (distribution) => {
  it("the network that the cluster is on is nothing to do", () => {
    const result = planChangeFile(siteWith(distribution, "cluster: c, nodeNetwork: 10.0.0.0/24"));
    expect(result).toMatchObject({ outcome: { kind: "nothing-to-do" } });
  });

  it("a network in which a node has no address is an error", () => {
    const result = planChangeFile(siteWith(distribution, "cluster: c, nodeNetwork: 10.40.0.0/24"));
    expect(result).toContain("has no static address in `10.40.0.0/24`");
  });

  it("`renumber` to the address of the other NIC names the key, unless it is about that NIC", async () => {
    const planWith = (entry: string) =>
      writeSite(siteWith(distribution, entry)).run("plan --change change.yaml");
    expect(await planWith("renumber: { a1: 10.30.0.14 }")).toMatchObject({
      code: EXIT.refused,
      stdout: expect.stringContaining("nodeNetwork: 10.30.0.0/24"),
    });
    expect((await planWith("link: eth1, renumber: { a1: 10.30.0.14 }")).code).toBe(EXIT.done);
  });
});
