import { spawnSync } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { flannelSchema } from "#formats/iproute2/index.js";
import type { SessionOf } from "#hosts/probe/index.js";
import { hostId, ok } from "#model/index.js";
import { ApiServer } from "../../../test/kubernetes/api-server.js";
import { placeOf } from "../../../test/kubernetes/options.js";
import { scanForPins } from "./scan-for-pins.js";

const SECRET = "not-for-snapshots";
const HOST = hostId("s1");
const server = new ApiServer();
const folder = mkdtempSync(join(tmpdir(), "flannel-"));

function sh(script: string): { readonly code: number; readonly stdout: string; readonly stderr: string } {
  const env = { PATH: `${folder}:${process.env["PATH"]}`, HOME: folder };
  const { status, stdout, stderr } = spawnSync("sh", ["-c", script], { env, encoding: "utf8" });
  return { code: status ?? 1, stdout, stderr };
}

/** A server on which only the script for flannel runs. The other scans find nothing. */
const sessionOf: SessionOf = async () =>
  ok({
    close: async () => undefined,
    run: async ({ words: [, , script = ""] }) => {
      const answer = sh(script.includes("print_flannel") ? script : "echo end");
      expect(answer.stdout).not.toContain(SECRET);
      return { kind: "ended", ...answer };
    },
  });

async function collect() {
  const found = await scanForPins({ sessionOf, hosts: [HOST], clusters: [[HOST]] });
  const text = new Map(found.get(HOST)?.files).get("flannel.json");
  return text === undefined ? null : flannelSchema.parse(JSON.parse(text));
}

function daemonSet(name: string, containers: readonly object[], scheduled = 2): object {
  const labels = { "k8s-app": "net", tier: "node" };
  const volumes = [{ name: "cfg", configMap: { name: "net" } }];
  const named = containers.map((each, index) => ({
    name: `c${index}`,
    image: "flannel/flannel:v0.28.9",
    ...each,
  }));
  return {
    apiVersion: "apps/v1",
    kind: "DaemonSet",
    metadata: { name, namespace: "kube-system" },
    spec: {
      selector: { matchLabels: labels },
      template: { metadata: { labels }, spec: { containers: named, volumes } },
    },
    status: {
      desiredNumberScheduled: scheduled,
      currentNumberScheduled: 0,
      numberMisscheduled: 0,
      numberReady: 0,
    },
  };
}

async function collectWith(...daemonSets: readonly object[]) {
  sh("kubectl delete daemonsets -n kube-system --all --wait=false");
  await server.write(daemonSets);
  return (await collect())?.daemonSet;
}

function node(name: string, address: string, annotations: Readonly<Record<string, string>>): object {
  const own = Object.entries(annotations).map(([key, value]) => [`flannel.alpha.coreos.com/${key}`, value]);
  const status = { addresses: [{ type: "InternalIP", address }] };
  return { apiVersion: "v1", kind: "Node", metadata: { name, annotations: Object.fromEntries(own) }, status };
}

function writeKubectl(before = ""): void {
  const kubectl = `${before}\nexec ${placeOf("kubectl")} ${server.kubectl.slice(1).join(" ")} "$@"`;
  for (const [name, text] of Object.entries({ kubectl, k3s: `shift; ${kubectl}` }))
    writeFileSync(join(folder, name), `#!/bin/sh\n${text}\n`, { mode: 0o755 });
}

beforeAll(async () => {
  await server.open();
  writeKubectl();
  const backend = { Type: "vxlan", DirectRouting: true, PSK: SECRET };
  const data = {
    "net-conf.json": JSON.stringify({ EnableIPv6: true, Backend: backend }, null, 2),
    link: "eth1",
    none: "",
    SECRET,
  };
  const metadata = { name: "net", namespace: "kube-system" };
  await server.write([{ apiVersion: "v1", kind: "ConfigMap", metadata, data }], false);
  await server.write([
    node("a", "10.0.0.1", { "public-ip": "10.0.0.1", "backend-data": SECRET }),
    node("b", "10.0.0.2", { "public-ip": "10.0.0.9", "public-ip-overwrite": "10.0.0.9" }),
    node("without-flannel", "10.0.0.3", {}),
  ]);
});

afterAll(async () => {
  await server.close();
  rmSync(folder, { recursive: true });
});

const FLANNELD = { command: ["/opt/bin/flanneld"], args: ["--ip-masq", `--etcd-password=${SECRET}`] };
const fromMap = (name: string, key: string) => ({
  name,
  valueFrom: { configMapKeyRef: { name: "net", key } },
});

it("The nodes of a real API server are listed, with or without flannel", async () => {
  const found = await scanForPins({ sessionOf, hosts: [HOST], clusters: [[HOST]] });
  expect(JSON.parse(new Map(found.get(HOST)?.files).get("nodes.json") ?? "")).toEqual([
    { name: "a", addresses: ["10.0.0.1"] },
    { name: "b", addresses: ["10.0.0.2"] },
    { name: "without-flannel", addresses: ["10.0.0.3"] },
  ]);
});

describe("flannel's settings in a real API server", () => {
  it("are only the Nodes' annotations if no DaemonSet runs it", async () => {
    expect(await collect()).toEqual({
      nodes: [
        { name: "a", addresses: ["10.0.0.1"], annotations: {} },
        { name: "b", addresses: ["10.0.0.2"], annotations: { "public-ip-overwrite": "10.0.0.9" } },
      ],
    });
  });

  it("come from the container that runs flanneld, in the DaemonSet that has pods", async () => {
    const copies = { command: ["cp", "--iface=no"] };
    const unused = daemonSet("arm", [{ ...FLANNELD, args: ["--iface=arm0"] }], 0);
    expect(await collectWith(unused, daemonSet("flannel", [copies, FLANNELD]))).toEqual({
      namespace: "kube-system",
      name: "flannel",
      selector: "k8s-app=net,tier=node",
      flags: {},
      configMap: "net",
      backend: "vxlan",
      routesDirectly: true,
      enablesIpv6: true,
    });
  });

  it.each([
    [
      "each spelling of a flag, with the image's own command",
      {
        args: ["--iface=eth1", "-iface", "eth2", "--iface-regex=^10\\.1\\."],
        env: [fromMap("FLANNELD_IFACE", "link")],
      },
      { iface: ["eth1", "eth2"], "iface-regex": ["^10\\.1\\."] },
    ],
    [
      "variables from a ConfigMap, as in Canal",
      {
        ...FLANNELD,
        env: [
          fromMap("FLANNELD_IFACE", "link"),
          fromMap("FLANNELD_IFACE_REGEX", "none"),
          fromMap("X", "SECRET"),
        ],
      },
      { iface: ["eth1"] },
    ],
    [
      "the pod's own address",
      {
        args: ["--iface=$(IP)"],
        env: [{ name: "IP", valueFrom: { fieldRef: { fieldPath: "status.podIP" } } }],
      },
      { iface: ["status.hostIP"] },
    ],
    [
      "no flags from a shell script",
      { command: ["sh", "-c", `exec /opt/bin/flanneld --iface=$A ${SECRET}`] },
      undefined,
    ],
    [
      "no flags from a whole ConfigMap",
      { ...FLANNELD, envFrom: [{ configMapRef: { name: "net" } }] },
      undefined,
    ],
    ["no flags with a pattern that only Go reads", { args: ["--iface-regex=(?i)eth"] }, undefined],
  ])("have %s", async (_, container, flags) => {
    const found = await collectWith(daemonSet("flannel", [container]));
    expect([found?.name, found?.flags]).toEqual(["flannel", flags]);
  });

  it("have no flags if two DaemonSets differ", async () => {
    const found = await collectWith(
      daemonSet("one", [FLANNELD]),
      daemonSet("two", [{ args: ["--iface=eth1"] }]),
    );
    expect([found?.name, found?.flags]).toEqual(["one", undefined]);
  });

  it("are not stored if a request fails", async () => {
    writeKubectl("case $* in *configmaps*) exit 1 ;; esac");
    expect(await collect()).toBeNull();
  });
});
