import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { completeSnapshot } from "../../../test/builders/complete-snapshot.js";
import { saved } from "../../../test/builders/firewall-builder.js";
import {
  FLANNEL_DAEMON_SET,
  type FlannelCluster,
  flannelObjects,
  writeFlannelCluster,
} from "../../../test/builders/flannel-cluster.js";
import type { HostSketch } from "../../../test/builders/fleet-builder.js";
import { findForeignAdvice } from "../../../test/builders/foreign-advice.js";
import { runHere } from "../../../test/cli/in-process.js";

const PLAN = "plan --fleet pointsman.yaml --snapshot state --output plan.json";
const HOST_GW = {
  cluster: "distribution: kubeadm, backend: host-gw",
  backend: "host-gw",
  objects: flannelObjects({}, {}, { backend: "host-gw" }),
} as const;
const BRIDGE = "hosts: n2, bridge: { name: br0, ports: [eth0] }";
const TO_HOST_GW = "cluster: c, flannelBackend: host-gw";

async function run(folder: string, line: string) {
  const { code, stdout, stderr } = await runHere(folder, line.split(" "));
  return { code, stdout, text: (stdout + stderr).replace(/\s+/g, " ") };
}

function plan(cluster: FlannelCluster, more = "") {
  const folder = writeFlannelCluster({ objects: flannelObjects(), ...cluster });
  return run(folder, `${PLAN} --change change.yaml${more}`);
}

/** The host program's commands for nodes, in the order of the runbook: those of each step, then of its rollback. */
async function commandsOf(cluster: FlannelCluster): Promise<readonly string[]> {
  const folder = writeFlannelCluster({ objects: flannelObjects(), ...cluster });
  const { text, code } = await run(folder, `${PLAN} --change change.yaml`);
  expect(text).not.toMatch(/pod network \(|next start/);
  expect(
    findForeignAdvice(text, [cluster.cluster?.includes("rke2") ? "RKE2" : "kubeadm", "flannel"]),
  ).toEqual([]);
  expect(code).toBe(0);
  expect((await run(folder, "prove plan.json")).code).toBe(0);
  const { stdout } = await run(folder, "show plan.json --runbook");
  const found =
    stdout.match(/^\s*(?:node-(?:flannel|backend|pods|restart|cni)|kubeadm-move)\s[^#\n]*/gm) ?? [];
  return found.map((line) => line.trim().replace(/\s+/g, " "));
}

describe("flannel's pod", () => {
  it.each([
    ["kubeadm", "kubelet"],
    ["rke2", "rke2-agent"],
  ])("restarts alone on %s if its NIC joins a bridge, and again in a rollback", async (name, unit) => {
    const commands = await commandsOf({ cluster: `distribution: ${name}`, change: BRIDGE });
    expect(commands).toEqual([`node-flannel ${unit}`, `node-flannel ${unit}`]);
  });

  it("does not take the API away if it restarts on the only server", async () => {
    const { text } = await plan({ change: BRIDGE.replace("n2", "n1") });
    expect(text).toContain("! flannel: restart flannel");
    expect(text).not.toContain("API");
  });

  it.each([{}, HOST_GW])("restarts after its node has moved (%#)", async (cluster) => {
    expect(await commandsOf({ ...cluster, change: "renumber: { n2: 10.0.0.22/24 }, link: eth0" })).toEqual([
      "kubeadm-move 10.0.0.2 10.0.0.22",
      "node-flannel kubelet",
      "kubeadm-move 10.0.0.22 10.0.0.2",
      "node-flannel kubelet",
    ]);
  });

  it("restarts without its node if only its own address changes", async () => {
    const objects = flannelObjects({ iface: ["eth1"] });
    const { text } = await plan({
      objects,
      link: "eth1",
      change: "renumber: { n2: 10.1.0.22/24 }, link: eth1",
    });
    expect(text).toMatch(/^Proved.*! flannel: restart flannel; wait until it announces 10\.1\.0\.22/);
    expect(text).not.toMatch(/node IP|kubelet/);
  });

  it("stays if only its node's address changes", async () => {
    const objects = flannelObjects({ iface: ["eth1"] });
    const change = "renumber: { n2: 10.0.0.22/24 }, link: eth0";
    expect(await commandsOf({ objects, link: "eth1", change })).toEqual([
      "kubeadm-move 10.0.0.2 10.0.0.22",
      "kubeadm-move 10.0.0.22 10.0.0.2",
    ]);
  });

  it("is named if a guarded step changes its interface", async () => {
    const folder = writeFlannelCluster({ objects: flannelObjects() });
    const read = (name: string): string => readFileSync(join(folder, name), "utf8");
    const bridged = read("n2")
      .replaceAll("eth0", "br0")
      .replace("gateway", "bridge_ports eth0\nup ./tune\ngateway");
    mkdirSync(join(folder, "next"));
    writeFileSync(join(folder, "next/n1"), read("n1"));
    writeFileSync(join(folder, "next/n2"), bridged);
    expect((await run(folder, `${PLAN} --from . --to next --guarded`)).text).toContain(
      "no guarded step restarts it",
    );
  });

  it.each<[string, FlannelCluster]>([
    ["its flags were not read", { objects: { nodes: [], daemonSet: FLANNEL_DAEMON_SET } }],
    ["it is behind NAT", { objects: flannelObjects({}, { "public-ip-overwrite": "203.0.113.2" }) }],
    ["it routes directly", { objects: flannelObjects({}, {}, { routesDirectly: true }) }],
    ["a flag has the node's address", { objects: flannelObjects({ iface: ["status.hostIP"] }) }],
    ["it runs with another backend than its ConfigMap has", { objects: HOST_GW.objects }],
    ["it runs on another interface than it would choose", { link: "eth1" }],
  ])("is not covered if %s", async (_, cluster) => {
    const { text } = await plan({
      ...cluster,
      change: "hosts: n2, routes: { add: [10.9.0.0/16 via 10.0.0.254] }",
    });
    expect(text).toMatch(/^Proved:.*the pod network \(flannel\)/);
  });
});

describe("A new MTU", () => {
  const change = (mtu: number): string => `hosts: [n1, n2], link: eth0, mtu: ${mtu}`;

  it.each([
    [1400, {}, "1350 cni0 flannel.1", "1450 cni0 flannel.1"],
    [9000, {}, "8950 cni0 flannel.1", "1450 cni0 flannel.1"],
    [1400, HOST_GW, "1400 cni0", "1500 cni0"],
    [9000, HOST_GW, "9000 cni0", "1500 cni0"],
    [9000, { objects: flannelObjects({}, {}, { mtu: 1500 }) }, null, null],
    [1400, { objects: flannelObjects({}, {}, { mtu: 1400 }) }, "1350 cni0 flannel.1", null],
  ])("of %i resizes the pods and restarts nothing (%#)", async (mtu, cluster, there, back) => {
    const expected = [there, back].flatMap((words) => (words === null ? [] : `node-pods kubelet ${words}`));
    expect(new Set(await commandsOf({ ...cluster, change: change(mtu) }))).toEqual(new Set(expected));
  });

  it.each([
    [1400, /! flannel: set MTU 1350.*ip link set dev eth0 mtu 1400/],
    [9000, /ip link set dev eth0 mtu 9000.*! flannel: set MTU 8950/],
  ])("of %i never leaves pods larger than their node", async (mtu, order) => {
    expect((await plan({ change: change(mtu) })).text).toMatch(order);
  });

  it.each([
    [1400, "1350"],
    [9000, "1450"],
  ])("of %i is set again before the interface shrinks, in case flannel has restarted", async (mtu, small) => {
    const commands = await commandsOf({ change: change(mtu) });
    expect(commands.filter((line) => line.includes(small))).toHaveLength(4);
  });

  it.each([BRIDGE, "renumber: { n2: 10.0.0.22/24 }, link: eth0"])(
    "leaves the pod network out if it comes with %s",
    async (more) => {
      const { text } = await plan({ change: `${change(9000)} }\n  - { ${more}` });
      expect(text).toMatch(/^Proved:.*Not covered: the pod network.*Next: pointsman apply/);
    },
  );

  it("is refused below the one in flannel's ConfigMap", async () => {
    const { code, text } = await plan({
      objects: flannelObjects({}, {}, { mtu: 1500 }),
      change: change(1400),
    });
    expect(text).toMatch(/Remove `?MTU`? from `?net-conf.json/);
    expect(code).toBe(3);
  });
});

describe("A new backend", () => {
  it("is set by a server before any pod restarts, in both directions", async () => {
    expect(await commandsOf({ change: TO_HOST_GW })).toEqual([
      "node-flannel kubelet vxlan",
      "node-backend kubelet kube-flannel kube-flannel-cfg host-gw",
      "node-flannel kubelet host-gw",
      "node-backend kubelet kube-flannel kube-flannel-cfg vxlan",
      "node-flannel kubelet vxlan",
      "node-flannel kubelet host-gw",
    ]);
  });

  it("is compared with the ConfigMap, and not with the fleet file", async () => {
    const stale = { ...HOST_GW, cluster: "distribution: kubeadm, backend: vxlan" };
    expect((await plan({ ...stale, change: TO_HOST_GW })).text).toMatch(/^Nothing to do/);
    expect((await plan({ ...stale, change: "cluster: c, flannelBackend: vxlan" })).text).toContain(
      "flannel backend host-gw -> vxlan",
    );
  });

  it.each<[string, FlannelCluster]>([
    ["with another change", { change: `${TO_HOST_GW} }\n  - { hosts: [n1, n2], link: eth0, mtu: 9000` }],
    ["if it is not modelled", { change: "cluster: c, flannelBackend: wireguard-native" }],
    ["if flannel is not modelled", { change: TO_HOST_GW, link: "eth1" }],
  ])("is refused %s", async (_, cluster) => {
    const { code, text } = await plan(cluster);
    expect(text).toMatch(/^Refused.*backend/);
    expect(code).toBe(3);
  });

  it("in a second fleet file needs a snapshot", async () => {
    const folder = writeFlannelCluster({ objects: flannelObjects() });
    const fleet = readFileSync(join(folder, "pointsman.yaml"), "utf8");
    writeFileSync(join(folder, "next.yaml"), fleet.replace("backend: vxlan", "backend: host-gw"));
    const trees = "--from . --to . --to-fleet next.yaml";
    expect((await run(folder, `${PLAN} ${trees}`)).text).toContain("flannel backend vxlan -> host-gw");
    expect((await run(folder, `plan --fleet pointsman.yaml ${trees}`)).text).toMatch(/^Refused.*snapshot/);
  });
});

describe("A node that has run no pod", () => {
  it("gets the new MTU for its tunnel and its first pod", async () => {
    const alter = ({ links: { cni0: _, ...links } = {}, ...node }: HostSketch): HostSketch => ({
      ...node,
      links,
    });
    const { text } = await plan({ alter, change: "hosts: [n1, n2], link: eth0, mtu: 1400" });
    expect(text).toMatch(/n1, n2 ! flannel: set MTU 1350/);
  });
});

describe("A tunnel on a WireGuard interface", () => {
  it.each([
    ["eth1", true],
    ["wg7", false],
  ])("stops a plan only if wg-quick restarts that interface (%s)", async (link, isNamed) => {
    const change = `hosts: n2, files: [{ from: wg.conf, to: /etc/wireguard/${link}.conf }]`;
    const folder = writeFlannelCluster({
      objects: flannelObjects({ iface: ["eth1"] }),
      link: "eth1",
      change,
    });
    writeFileSync(join(folder, "wg.conf"), "[Interface]\nMTU = 1420\n");
    const { text } = await run(folder, `${PLAN} --change change.yaml`);
    expect(text).toMatch(isNamed ? /^Refused.*--accept removed-tunnel:n2/ : /^Guarded/);
    const accepted = await run(folder, `${PLAN} --change change.yaml --accept removed-tunnel:n2`);
    expect(accepted.text).toMatch(isNamed ? /^Guarded.*Accepted.*removed-tunnel:n2/ : /Guarded/);
  });
});

describe("A client whose requests a node forwards and masquerades", () => {
  /** `n1` passes the port 80 of its address on to this endpoint. */
  function planWithClient(endpoint: string, change: string) {
    const folder = writeFlannelCluster({ objects: flannelObjects(), change });
    const rules = saved([
      `-t nat -A PREROUTING -d 10.0.0.1/32 -p tcp --dport 80 -j DNAT --to-destination ${endpoint}:80`,
      `-t nat -A POSTROUTING -d ${endpoint}/32 -p tcp --dport 80 -j MASQUERADE`,
    ]);
    const port = { protocol: "tcp", number: 80 };
    const connections = [{ direction: "in", client: "10.0.0.77", server: "10.0.0.1", port, count: 3 }];
    const traffic = { connections, listeners: [], unlisted: { public: 0, overLimit: 0 } };
    writeFileSync(join(folder, "state/hosts/n1/iptables-nft.txt"), rules);
    writeFileSync(join(folder, "state/hosts/n1/traffic.json"), JSON.stringify(traffic));
    completeSnapshot(join(folder, "state"));
    return run(folder, `${PLAN} --change change.yaml`);
  }

  it("does not stop a new backend, which gives the leg to the pod another source", async () => {
    const { code, text } = await planWithClient("10.244.2.5", TO_HOST_GW);
    expect([code, text]).toEqual([0, expect.not.stringContaining("source address")]);
  });

  it("stops a change after which a server outside the cluster sees another source", async () => {
    const { code, text } = await planWithClient(
      "10.1.0.50",
      "hosts: n1, routes: { add: [10.1.0.50/32 via 10.0.0.2] }",
    );
    expect([code, text]).toEqual([3, expect.stringContaining("source address")]);
  });
});
