import { afterAll, describe, expect, it, onTestFinished } from "vitest";
import { labReboot } from "#hosts/lab/index.js";
import { testPlaces } from "../lab-hosts/places.js";
import { kubectl } from "./api-server.js";
import { announcedAddresses, certifiedAddresses, memberList, silentPods, watchPods } from "./inspection.js";
import { holdBoth, restartWith } from "./plain-way.js";
import { RenumberLab, type RenumberOptions } from "./renumber-lab.js";
import { startWriters } from "./writers.js";

/** The stand-in is used to check procedures, so every claim in standin/README.md is tested here. */
const { places, remove } = testPlaces("standin");
afterAll(remove);

async function boot(options: Omit<RenumberOptions, "name" | "places">): Promise<RenumberLab> {
  const lab = await RenumberLab.boot({ name: "standin", places, ...options });
  onTestFinished(() => lab.remove());
  await holdBoth(lab);
  return lab;
}

function journal(lab: RenumberLab, host: string): () => Promise<string> {
  return () => lab.sh(host, `journalctl -q -o cat -u ${lab.node(host).unit} | grep -v '^{'`);
}

async function ready(lab: RenumberLab, host: string): Promise<void> {
  await lab.sh(host, `timeout 120 systemctl start ${lab.node(host).unit}`);
}

async function putNewFirst(lab: RenumberLab, host: string): Promise<void> {
  const old = `${lab.node(host).before}/24 dev eth0`;
  await lab.sh(host, `ip addr del ${old}; ip addr add ${old}; ip route replace default via 10.20.0.254`);
}

async function giveBothUrls(lab: RenumberLab, host: string): Promise<void> {
  const { before, after } = lab.node(host);
  const id = (await memberList(lab)).find((member) => member.host === host)?.id ?? "";
  await lab.etcdctl("s1", "member", "update", id, `--peer-urls=https://${before}:2380,https://${after}:2380`);
}

const SLOW = { timeout: 90_000, interval: 1000 };

describe("the stand-in for k3s", () => {
  it("waits while the member list lacks its address, and keeps certificates that lack none", async () => {
    const lab = await boot({ servers: 1, agents: 0 });

    await restartWith(lab, "s1", "node-ip: 10.20.0.1\ntls-san: [10.10.0.1]");

    await expect
      .poll(journal(lab, "s1"), SLOW)
      .toContain("this server is a not a member of the etcd cluster");
    expect(await lab.sh("s1", "systemctl is-active k3s || true")).toBe("activating");
    await giveBothUrls(lab, "s1");
    await ready(lab, "s1");
    await restartWith(lab, "s1", "node-ip: 10.10.0.1");
    await ready(lab, "s1");
    expect(await certifiedAddresses(lab, "s1")).toEqual(["10.10.0.1", "10.20.0.1"]);
    await restartWith(lab, "s1", "tls-san: [10.1.1.1]\ntls-san+: [10.2.2.2]");
    await ready(lab, "s1");
    expect(await certifiedAddresses(lab, "s1")).toEqual(["10.1.1.1", "10.10.0.1", "10.2.2.2"]);
  });

  it.each(["vxlan", "host-gw"] as const)(
    "announces the first address of the link, which the others follow by %s, also without etcd",
    async (backend) => {
      const lab = await boot({ servers: 1, datastore: "sqlite", backend });
      expect(await lab.memberState("s1")).toMatchObject({ hasLeader: false });
      const watch = watchPods(lab);

      await restartWith(lab, "a1", "node-ip: 10.20.0.2");
      await ready(lab, "a1");

      expect((await watch.stop()).map(({ gaps }) => gaps?.lost)).toEqual([0, 0, 0]);
      expect(await announcedAddresses(lab)).toMatchObject({ a1: "10.10.0.2" });
      await putNewFirst(lab, "a1");
      await lab.restart("a1");
      await lab.sh("a1", "ip addr del 10.10.0.2/24 dev eth0");
      const ways = backend === "vxlan" ? "bridge fdb show dev flannel.1" : "ip route";
      for (const host of ["s1", "a2"]) await expect.poll(() => lab.sh(host, ways)).toContain(" 10.20.0.2 ");
      for (const host of ["s1", "a2"]) await putNewFirst(lab, host).then(() => lab.restart(host));
      await expect.poll(() => silentPods(lab), SLOW).toEqual([]);
    },
  );

  it("resizes no tunnel, recreates a deleted one only on its own link, and obeys the Node's annotation", async () => {
    const lab = await boot({ servers: 1, agents: 1, api: true });
    const mtus = "cat /sys/class/net/flannel.1/mtu /sys/class/net/cni0/mtu; grep MTU /run/flannel/subnet.env";
    const tunnel = () => lab.sh("a1", "ip -d -o link show flannel.1 2>/dev/null || echo none");

    await lab.sh("a1", "ip link set dev eth0 mtu 9000");
    await lab.restart("a1");
    expect((await lab.sh("a1", mtus)).split("\n")).toEqual(["1450", "1450", "FLANNEL_MTU=8950"]);

    await lab.sh("a1", "ip link del flannel.1");
    await expect.poll(tunnel).toContain("local 10.10.0.2 dev eth0");
    expect(await lab.sh("a1", "ip route show dev flannel.1")).toBe("");

    await kubectl(lab, "annotate", "node", "a1", "flannel.alpha.coreos.com/public-ip-overwrite=10.20.0.2");
    await lab.restart("a1");
    await expect.poll(() => lab.sh("s1", "bridge fdb show dev flannel.1")).toContain(" 10.20.0.2 ");
    expect(await tunnel()).toContain("local 10.10.0.2 dev eth0");

    await lab.sh("a1", "ip link add br7 up type bridge; ip addr add 10.77.0.2/24 dev br7");
    await restartWith(lab, "a1", "node-ip: 10.10.0.2\nflannel-iface: br7");
    await ready(lab, "a1");
    await expect.poll(tunnel).toContain("dev br7");
    await lab.sh("a1", "ip link del br7");
    await expect.poll(journal(lab, "a1")).toContain("flannel cannot recreate its tunnel");
    expect(await tunnel()).toBe("none");
  });

  it("adds the flags of the host's own unit to the files, so that two node-ips are fatal", async () => {
    const unit =
      "[Service]\nType=notify\nKillMode=process\nExecStart=/usr/local/bin/k3s server --node-ip 10.10.0.1\n";
    const alter: RenumberOptions["alter"] = (files) => ({
      ...files,
      "pointsman.yaml": files["pointsman.yaml"]?.replace("{ k3s:", "{ k3s: s1/k3s.service }, { k3s:") ?? "",
      "before/s1/k3s.service": unit,
    });
    const lab = await boot({ servers: 1, agents: 0, isPinned: false, alter });
    expect(await lab.sh("s1", "command -v k3s || true")).toBe("");

    await restartWith(lab, "s1", "node-ip: 10.20.0.1");

    await expect.poll(journal(lab, "s1")).toMatch(/level=fatal msg="invalid node-ip/);
  });

  it("writes its Node, loses no write in a restart or a reboot, and moves if all certificates have both addresses", async () => {
    const lab = await boot({ agents: 1, api: { doesKubeProxyExit: true } });
    const writers = await startWriters(lab);
    expect(await writers.plainRestart("s3")).toBeGreaterThan(0.2);
    await labReboot(lab.name, "s3", places);
    await lab.sh("s3", "ip addr add 10.20.0.3/24 dev eth0");
    await ready(lab, "s3");
    for (const { name, before, after } of lab.servers) {
      await lab.waitForEtcd();
      await restartWith(lab, name, `tls-san: [${before}, ${after}]`);
      await ready(lab, name);
    }

    await giveBothUrls(lab, "s2");
    await putNewFirst(lab, "s2");
    await restartWith(lab, "s2", "node-ip: 10.20.0.2");

    await expect.poll(journal(lab, "s2"), SLOW).toContain("NodeIPs changed for the node");
    await ready(lab, "s2");
    await lab.waitForEtcd();
    const node = await kubectl(lab, "get", "node", "s2", "-o", "jsonpath={.metadata.annotations}{.status}");
    expect(node.match(/"[^"]+":"10\.[12]0\.0\.2"/g)).toEqual([
      '"etcd.k3s.cattle.io/node-address":"10.20.0.2"',
      '"flannel.alpha.coreos.com/public-ip":"10.20.0.2"',
      '"k3s.io/internal-ip":"10.20.0.2"',
      '"address":"10.20.0.2"',
    ]);
    const endpoints = await kubectl(lab, "get", "endpointslices", "-o", "jsonpath={..addresses[0]}");
    expect(endpoints).toBe("10.10.0.1 10.20.0.2 10.10.0.3");
    await expect.poll(() => silentPods(lab), SLOW).toEqual([]);
    const verdict = await writers.verdict();
    expect(verdict.lost).toEqual([]);
    expect(verdict.away.map(({ host }) => host)).toEqual(["s3", "s1", "s2", "s3", "s2", "s2"]);
  });
});

describe("the stand-in for RKE2", () => {
  it("leaves etcd running in a restart, unless its options or certificates have changed", async () => {
    const lab = await boot({ distribution: "rke2", servers: 1, agents: 1, api: true });
    const pod = () => lab.sh("s1", "systemctl show -P InvocationID static-pod-etcd");
    const first = await pod();

    await lab.restart("s1");
    await lab.sh("s1", "sleep 5");
    expect(await pod()).toBe(first);
    await restartWith(lab, "s1", "tls-san: [10.20.0.1]");

    await expect.poll(pod).not.toBe(first);
    await lab.waitForEtcd();
    expect(await certifiedAddresses(lab, "s1")).toEqual(["10.10.0.1", "10.20.0.1"]);
    expect(await lab.sh("s1", "systemctl show -P NRestarts rke2-server")).toBe("0");
    expect(await kubectl(lab, "get", "nodes", "-o", "name")).toBe("node/a1\nnode/s1");
  });
});
