import { join } from "node:path";
import { afterAll, expect, it } from "vitest";
import { MASQUERADE_PODS } from "../builders/masquerade-pods.js";
import { testPlaces } from "../lab-hosts/places.js";
import { podLinks, silentPods, watchPods } from "./inspection.js";
import { planEntry } from "./plan-entry.js";
import { RenumberLab } from "./renumber-lab.js";
import { expectAt, expectSuccess, hurry, quickPlan } from "./trials.js";
import { startWriters } from "./writers.js";

const { places, remove } = testPlaces("resets");
afterAll(remove);

it.each([
  { from: "vxlan", to: "host-gw", links: ["flannel.1", "eth0"] },
  { from: "host-gw", to: "vxlan", links: ["eth0", "flannel.1"] },
] as const)(
  "flannel goes from $from to $to and back, and pods reach each other throughout",
  async ({ from, to, links }) => {
    const lab = await RenumberLab.boot({
      name: "backend",
      places,
      backend: from,
      agents: 1,
      ...(from === "vxlan" ? { api: true } : {}),
    });
    try {
      await expect.poll(() => silentPods(lab)).toEqual([]);
      const { path } = await planEntry(lab, `flannelBackend: ${to}`);
      const [writers, pods] = [await startWriters(lab), watchPods(lab)];
      expectSuccess(await lab.apply(path, "--log-watch", "0").ended);
      expect(await podLinks(lab)).toEqual([links[1]]);

      expectSuccess(await lab.rollback().ended);
      await expect.poll(() => podLinks(lab)).toEqual([links[0]]);
      const gaps = (await pods.stop()).map((flow) => flow.gaps);
      process.stdout.write(`${from} to ${to} and back: ${JSON.stringify(gaps)}\n`);
      // A node that had lost the others would be silent for whole phases.
      expect(Math.max(...gaps.map((each) => each?.longestGapMs ?? Number.POSITIVE_INFINITY))).toBeLessThan(
        3000,
      );
      await expectAt(lab, "before");
      expect((await writers.verdict()).lost).toEqual([]);
    } finally {
      await lab.remove();
    }
  },
);

it("A lone server without `config.yaml` gets its new backend in a drop-in, and keeps its unit", async () => {
  const unit =
    "[Unit]\nAfter=network-online.target\n[Service]\nType=notify\nNotifyAccess=all\nRestart=always\nExecStart=/usr/local/bin/k3s server";
  const lab = await RenumberLab.boot({
    ...{ name: "dropin", places, servers: 1, agents: 1, datastore: "sqlite" },
    alter: ({ "before/s1/config.yaml": _, ...files }) => ({
      ...files,
      "before/s1/k3s.service": `${unit}\n`,
      "pointsman.yaml": files["pointsman.yaml"]?.replace("s1/config.yaml", "s1/k3s.service") ?? "",
    }),
  });
  const settings = (): Promise<string> =>
    lab.sh("s1", "cat /etc/systemd/system/k3s.service; grep -rs '' /etc/rancher || :");
  try {
    const { path } = await planEntry(lab, "flannelBackend: host-gw");
    expectSuccess(await lab.apply(hurry(path), "--log-watch", "0").ended);
    expect(await settings()).toBe(
      `${unit}\n/etc/rancher/k3s/config.yaml.d/unit-k3s.yaml:flannel-backend: host-gw`,
    );
    expect([await podLinks(lab), await silentPods(lab)]).toEqual([["eth0"], []]);
    expectSuccess(await lab.rollback().ended);
    expect(await settings()).toBe(unit);
    await expect.poll(() => podLinks(lab)).toEqual(["flannel.1"]);
  } finally {
    await lab.remove();
  }
});

it("Two etcd members change backend and MTU in one full stop, and back", async () => {
  const lab = await RenumberLab.boot({ name: "stop", places, servers: 2, agents: 0 });
  try {
    const { path } = await planEntry(
      lab,
      "flannelBackend: host-gw }\n  - { hosts: all, segment: main, mtu: 1400",
      "cluster: home",
      "--strategy",
      "full-stop",
    );
    expectSuccess(await lab.apply(hurry(path, { timeoutSeconds: 30 }), "--log-watch", "0").ended);
    expect([await podLinks(lab), await silentPods(lab)]).toEqual([["eth0"], []]);
    expectSuccess(await lab.rollback().ended);
    expect(await podLinks(lab)).toEqual(["flannel.1"]);
    await expectAt(lab, "before");
  } finally {
    await lab.remove();
  }
});

it("A left-over `flannel.1` cuts no pods in a renumbering, nor in its rollback", async () => {
  const lab = await RenumberLab.boot({
    name: "left",
    places,
    backend: "host-gw",
    servers: 1,
    agents: 1,
    datastore: "sqlite",
    isPinned: false,
  });
  try {
    const tunnel =
      'ip link add flannel.1 up type vxlan id 1 local "$1" dev eth0 dstport 8472 nolearning; ip addr add "$2" dev flannel.1';
    for (const { name, before, pod } of lab.nodes)
      await lab.sh(name, `${tunnel}\n${MASQUERADE_PODS}`, before, pod.replace(/2$/, "0/32"));
    const live = join(lab.folder, "live");
    expectSuccess(
      await lab.pointsman("collect", "--fleet", lab.fleetFile, "--ssh-config", lab.sshConfig, "--out", live)
        .ended,
    );
    expectSuccess(await lab.apply(await quickPlan(lab, "--snapshot", live), "--log-watch", "0").ended);
    await expectAt(lab, "after");
    expectSuccess(await lab.rollback().ended);
    await expectAt(lab, "before");
  } finally {
    await lab.remove();
  }
});

it("flannel goes from VXLAN to WireGuard's link and back, and pods reach each other throughout", async () => {
  const lab = await RenumberLab.boot({ name: "encrypt", places, servers: 1, agents: 1, datastore: "sqlite" });
  const tunnels = () =>
    Promise.all(lab.nodes.map(({ name }) => lab.sh(name, "cd /sys/class/net; echo flannel*")));
  try {
    // The stand-in's link needs no module.
    for (const { name } of lab.nodes) await lab.sh(name, "ln -sf /bin/true /usr/sbin/modprobe");
    await expect.poll(() => silentPods(lab)).toEqual([]);
    const { path } = await planEntry(lab, "flannelBackend: wireguard-native", "cluster: home", "--guarded");
    const pods = watchPods(lab);
    expectSuccess(await lab.apply(path, "--log-watch", "0").ended);
    expect(await tunnels()).toEqual(["flannel-wg", "flannel-wg"]);
    expectSuccess(await lab.rollback().ended);
    expect(await tunnels()).toEqual(["flannel.1", "flannel.1"]);
    const flows = await pods.stop();
    process.stdout.write(`to WireGuard and back: ${JSON.stringify(flows.map(({ gaps }) => gaps))}\n`);
    for (const { gaps } of flows) expect(gaps?.longestGapMs).toBeLessThan(3000);
    await expectAt(lab, "before");
  } finally {
    await lab.remove();
  }
});
