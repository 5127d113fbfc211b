import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import type { FlannelObjects } from "#model/index.js";
import {
  FLANNEL_DAEMON_SET,
  type FlannelCluster,
  flannelObjects,
  writeFlannelCluster,
} from "../../../test/builders/flannel-cluster.js";
import type { HostSketch } from "../../../test/builders/fleet-builder.js";
import { runHere } from "../../../test/cli/in-process.js";

async function run(line: string, cluster: FlannelCluster) {
  const words = `${line} --fleet pointsman.yaml`.split(" ");
  const { code, stdout, stderr } = await runHere(writeFlannelCluster(cluster), words);
  return { code, stdout, text: (stdout + stderr).replace(/\s+/g, " ") };
}

function plan(cluster: FlannelCluster) {
  return run("plan --snapshot state --change change.yaml", cluster);
}

/** `severity rule` of each error and warning for the live state. */
async function check(cluster: FlannelCluster): Promise<readonly string[]> {
  const { findings } = JSON.parse((await run("check --snapshot state --json", cluster)).stdout);
  return findings
    .map(({ severity, rule }: Record<string, string>) => `${severity} ${rule}`)
    .filter((line: string) => !line.startsWith("note"));
}

const NO_GATEWAY = "hosts: n2, gateway: none, routes: { add: [10.96.0.0/12 via 10.0.0.254] }";
const NEW_ADDRESS = "renumber: { n2: 10.0.0.22/24 }, link: eth0";

function withoutDefault(node: HostSketch): HostSketch {
  return { ...node, routes: node.routes?.slice(1) ?? [] };
}

describe("A change that takes a node's default route", () => {
  it.each(["kubeadm", "rke2", "other"])("is refused on %s if flannel has no flags", async (distribution) => {
    const cluster = `distribution: ${distribution}`;
    const { code, text } = await plan({ cluster, objects: flannelObjects(), change: NO_GATEWAY });
    expect(text).toContain("flannel on n2 will fail at its next start: the host has no default route");
    expect(code).toBe(3);
  });

  it.each([
    { iface: ["eth0"] },
    { iface: ["eth7", "10.0.0.1", "10.0.0.2"] },
    { iface: ["status.hostIP"] },
    { "iface-regex": ["^10\\.0\\."] },
    { "iface-regex": ["^eth"] },
    { "iface-can-reach": ["10.0.0.254"] },
  ])("is proved if flannel has %j", async (flags) => {
    const { code, text } = await plan({ objects: flannelObjects(flags), change: NO_GATEWAY });
    expect(text).not.toContain("next start");
    expect(code).toBe(0);
  });

  it("is proved if the Node names its address", async () => {
    const objects = flannelObjects({}, { "node-public-ip": "10.0.0.2" });
    expect((await plan({ objects, change: NO_GATEWAY })).text).toMatch(/^Proved(?!.*next start)/);
  });

  it.each([
    ["an older snapshot", "--snapshot state"],
    ["the files", "--from ."],
  ])("gets a warning from %s, where the flags are not known", async (_, start) => {
    const { code, text } = await run(`plan ${start} --change change.yaml`, { change: NO_GATEWAY });
    expect(text).toContain("flannel on n2 may fail at its next start");
    expect(code).toBe(0);
  });

  it("gets no warning if flannel runs on another interface, since a flag must have chosen that", async () => {
    expect((await plan({ link: "eth1", change: NO_GATEWAY })).text).toMatch(/^Proved(?!.*next start)/);
  });

  it("gets no warning if nothing says that the cluster has flannel", async () => {
    const cluster = { cluster: "distribution: kubeadm", change: NO_GATEWAY };
    expect((await run("plan --from . --change change.yaml", cluster)).text).toMatch(
      /^Proved(?!.*next start)/,
    );
  });
});

describe("A node's new address", () => {
  it.each(["public-ip-overwrite", "node-public-ip"])("is refused while its Node has %s", async (key) => {
    const objects = flannelObjects({}, { [key]: "10.0.0.2" });
    const { code, text } = await plan({ objects, change: NEW_ADDRESS });
    expect(text).toContain(`annotate node two.example flannel.alpha.coreos.com/${key}-`);
    expect(code).toBe(3);
  });

  it("is refused on k3s too", async () => {
    const { nodes } = flannelObjects({}, { "public-ip-overwrite": "10.0.0.2" });
    const { code, text } = await plan({
      cluster: "distribution: k3s",
      objects: { nodes },
      change: NEW_ADDRESS,
    });
    expect(text).toContain("is told to announce 10.0.0.2");
    expect(code).toBe(3);
  });

  it("is refused if flannel's flags match only the old one", async () => {
    const objects = flannelObjects({ iface: ["10.0.0.1", "10.0.0.2"] });
    const { code, text } = await plan({ objects, change: NEW_ADDRESS });
    expect(text).toContain("no interface matches `--iface=10.0.0.1` and `--iface=10.0.0.2`");
    expect(code).toBe(3);
  });

  it.each([
    ["no annotation", flannelObjects()],
    ["a public address behind NAT", flannelObjects({}, { "public-ip-overwrite": "203.0.113.2" })],
    ["the node's address as its flag", flannelObjects({ iface: ["status.hostIP"] })],
  ])("is proved with %s", async (_, objects) => {
    expect((await plan({ objects, change: NEW_ADDRESS })).text).toMatch(/^Proved(?!.*next start)/);
  });
});

describe("A new address on the second NIC, where flannel runs", () => {
  const cluster = { link: "eth1", change: "renumber: { n2: 10.1.0.22/24 }, link: eth1" } as const;

  it("is refused with the advice to name that NIC before the annotation goes", async () => {
    const objects = flannelObjects({}, { "node-public-ip": "10.1.0.2" });
    expect((await plan({ ...cluster, objects })).text).toMatch(/First set `?--iface`? to `?eth1/);
  });

  it("gets a warning if flannel would then take the first NIC", async () => {
    const objects = flannelObjects({ "iface-regex": ["^10\\.1\\.0\\.[12]$", "^eth0$"] });
    expect((await plan({ ...cluster, objects })).text).toContain("but will use eth0 (10.0.0.2)");
  });
});

describe("A NIC that joins a bridge", () => {
  const change = "hosts: n2, bridge: { name: br0, ports: [eth0] }";

  it("gets a warning about flannel's next start and a later rollback, if its DaemonSet was not read", async () => {
    const { code, text } = await plan({ change });
    expect(text).toContain("flannel on n2 uses eth0, but may use br0 after its next start");
    expect(text).toContain("if a rollback then removes br0, the pods are cut off");
    expect(code).toBe(0);
  });

  it("is refused if flannel's flag names the NIC", async () => {
    const { code, text } = await plan({ objects: flannelObjects({ iface: ["eth0"] }), change });
    expect(text).toContain("its interface eth0 has no address");
    expect(code).toBe(3);
  });
});

describe("check", () => {
  it.each(["vxlan", "host-gw"] as const)("finds nothing in a healthy cluster with %s", async (backend) => {
    const cluster = `distribution: kubeadm, backend: ${backend}`;
    expect(await check({ cluster, backend, objects: flannelObjects({}, {}, { backend }) })).toEqual([]);
  });

  it("takes the backend from flannel's ConfigMap, and only then knows the routes as flannel's", async () => {
    const objects = { nodes: [], daemonSet: { ...FLANNEL_DAEMON_SET, backend: "host-gw" as const } };
    expect(await check({ backend: "host-gw", objects })).toEqual([]);
    expect(await check({ backend: "host-gw" })).toContain("warning route-not-from-cold-boot");
  });

  it.each([
    ["error", { objects: flannelObjects() }],
    ["warning", {}],
    ["warning", { cluster: "distribution: k3s" }],
  ])("has an %s for a live node without a default route, with %j", async (severity, cluster) => {
    expect(await check({ ...cluster, alter: withoutDefault })).toContain(`${severity} flannel-next-start`);
  });

  it("finds a default route with several next hops, unless a flag names the interface", async () => {
    const nexthops = ["10.0.0.254", "10.0.0.253"].map((gateway) => ({ gateway, dev: "eth0", weight: 1 }));
    const textWith = async (objects: FlannelObjects): Promise<string> => {
      const folder = writeFlannelCluster({ objects, alter: withoutDefault });
      const file = join(folder, "state/hosts/n2/route.json");
      writeFileSync(
        file,
        JSON.stringify([...JSON.parse(readFileSync(file, "utf8")), { dst: "default", nexthops }]),
      );
      return (await runHere(folder, "check --snapshot state --fleet pointsman.yaml".split(" "))).stdout;
    };
    expect(await textWith(flannelObjects())).toMatch(/several\s+next\s+hops/);
    expect(await textWith(flannelObjects({ iface: ["eth0"] }))).not.toContain("flannel-next-start");
  });

  it("wants a default route for IPv6 only if flannel's ConfigMap turns IPv6 on", async () => {
    const alter = (node: HostSketch): HostSketch => ({
      ...node,
      links: { ...node.links, eth0: { ...node.links?.["eth0"], ipv6: ["fd00::2/64"] } },
    });
    const usual = flannelObjects();
    const objects = { ...usual, daemonSet: { ...FLANNEL_DAEMON_SET, flags: {}, enablesIpv6: true as const } };
    expect(await check({ alter, objects })).toContain("error flannel-next-start");
    expect(await check({ alter, objects: usual })).not.toContain("error flannel-next-start");
  });

  it("matches Nodes that share an address by their names", async () => {
    const nodeOf = (own: number, announced: string) => ({
      name: `n${own}.example`,
      addresses: ["10.0.0.1", "10.0.0.2"],
      annotations: { "public-ip-overwrite": announced },
    });
    const withNodes = (last: string) => ({
      objects: { ...flannelObjects(), nodes: [nodeOf(1, "10.0.0.1"), nodeOf(2, last)] },
    });
    expect(await check(withNodes("10.0.0.2"))).toEqual([]);
    expect(await check(withNodes("10.0.0.77"))).toEqual(["error flannel-next-start"]);
  });

  it("ignores an annotation for a family that the cluster lacks, and a flag that an annotation overrides", async () => {
    const annotations = { "node-public-ip": "10.0.0.2", "public-ipv6-overwrite": "fd00::2" };
    const objects = flannelObjects({ "public-ip": ["10.0.0.1"] }, annotations);
    expect(await check({ objects })).toEqual([]);
  });

  it("finds a flannel that runs elsewhere than its next start would", async () => {
    const { text } = await run("check --snapshot state", { link: "eth1", objects: flannelObjects() });
    expect(text).toContain("uses eth1 (10.1.0.2), but will use eth0 (10.0.0.2) after its next start");
  });

  it("finds an annotation with an address of the node's subnet that it does not have", async () => {
    const objects = flannelObjects({}, { "public-ip-overwrite": "10.0.0.77" });
    expect(await check({ objects })).toEqual(["error flannel-next-start"]);
  });
});

describe("A tunnel that is gone", () => {
  const alter = ({ links = {} }: HostSketch): HostSketch => ({
    links: Object.fromEntries(Object.entries(links).filter(([name]) => name !== "flannel.1")),
    routes: ["default via 10.0.0.254"],
    sysctls: { ip_forward: 1 },
  });

  it.each(["check", "diagnose"])("makes %s advise a restart of the pod, not of k3s", async (command) => {
    const { text } = await run(`${command} --snapshot state`, { objects: flannelObjects(), alter });
    expect(text).toContain(
      "delete pod -n kube-flannel -l app=flannel --field-selector spec.nodeName=two.example",
    );
    expect(text).not.toContain("k3s");
  });

  it("never selects all pods if the DaemonSet has no labels", async () => {
    const objects = { nodes: [], daemonSet: { namespace: "kube-system", name: "flannel", selector: "" } };
    const { text } = await run("check --snapshot state", { objects, alter });
    expect(text).toContain("delete pod -A -l app=flannel --field-selector spec.nodeName=n2");
  });
});
