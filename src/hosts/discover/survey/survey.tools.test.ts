import { execFileSync, spawnSync } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { ip, net } from "../../../../test/builders/fleet-builder.js";
import { SECRET } from "../../../../test/builders/pinning-files.js";
import { ApiServer } from "../../../../test/kubernetes/api-server.js";
import { nodeObject } from "../../../../test/kubernetes/objects.js";
import { DEFINITIONS, PINNING_OBJECTS } from "../../../../test/kubernetes/pinning-objects.js";
import { parsePins } from "../pins/parse-pins.js";
import { CLUSTER_PINS_SCRIPT } from "../pins/script.js";
import type { KubernetesSurvey } from "./host-survey.js";
import { parseSurvey } from "./parse-survey.js";
import { SURVEY_SCRIPT } from "./script.js";

const server = new ApiServer();
const folder = mkdtempSync(join(tmpdir(), "survey-"));

beforeAll(async () => {
  await server.open();
  const words = server.kubectl.join(" ");
  writeFileSync(join(folder, "k3s"), `#!/bin/sh\nshift\nexec ${words} "$@"\n`, { mode: 0o755 });
});

afterAll(async () => {
  await server.close();
  rmSync(folder, { recursive: true });
});

/** The cluster survey of a host whose `k3s kubectl` reaches this server. */
function survey(): KubernetesSurvey | undefined {
  return parseSurvey(runOnServer(SURVEY_SCRIPT))?.kubernetes;
}

function runOnServer(script: string): string {
  const env = { ...process.env, PATH: `${folder}:${process.env["PATH"]}` };
  return spawnSync("sh", [], { input: script, env, encoding: "utf8" }).stdout;
}

const inKubeSystem = (apiVersion: string, kind: string, name: string, rest: object): object => ({
  apiVersion,
  kind,
  metadata: { name, namespace: "kube-system" },
  ...rest,
});

const KUBE_VIP = {
  selector: { matchLabels: { app: "kube-vip" } },
  template: {
    metadata: { labels: { app: "kube-vip" } },
    spec: {
      containers: [
        { name: "other", image: "other", env: [{ name: "address", value: "10.0.0.8" }] },
        { name: "kube-vip", image: "kube-vip", env: [{ name: "address", value: "10.0.0.9" }] },
      ],
    },
  },
};

describe("a host's report on a real API server", () => {
  it("contains its nodes, with their addresses, pod networks and roles", async () => {
    const labels = {
      "node-role.kubernetes.io/control-plane": "true",
      "node-role.kubernetes.io/etcd": "true",
    };
    const annotations = { "flannel.alpha.coreos.com/backend-type": "vxlan" };
    await server.write([
      nodeObject("a", {
        metadata: { labels, annotations },
        spec: { podCIDR: "10.42.0.0/24" },
        status: {
          addresses: [
            { type: "Hostname", address: "a" },
            { type: "InternalIP", address: "10.0.0.1" },
            { type: "InternalIP", address: "fd00::1" },
            { type: "ExternalIP", address: "192.0.2.1" },
          ],
        },
      }),
      nodeObject("b", { status: { addresses: [{ type: "InternalIP", address: "10.0.0.2" }] } }),
    ]);
    const common = { version: "v1.30.4+k3s1" };
    expect(survey()).toMatchObject({
      nodes: [
        {
          ...common,
          name: "a",
          addresses: [ip("10.0.0.1"), ip("fd00::1")],
          podCidrs: [net("10.42.0.0/24")],
          flannelBackend: "vxlan",
          isServer: true,
          hasEtcd: true,
        },
        { ...common, name: "b", addresses: [ip("10.0.0.2")], isServer: false, hasEtcd: false },
      ],
      vips: [],
      podNetworks: [],
      cni: null,
    });
  });

  it("contains the kube-vip address and how Cilium carries packets", async () => {
    await server.write([inKubeSystem("apps/v1", "DaemonSet", "kube-vip-ds", { spec: KUBE_VIP })]);
    const [program, ...words] = server.kubectl;
    const data = ["--from-literal=routing-mode=native", "--from-literal=tunnel-protocol=vxlan"];
    spawnSync(program, [...words, "create", "-n", "kube-system", "configmap", "cilium-config", ...data]);
    expect(survey()).toMatchObject({
      vips: [ip("10.0.0.9")],
      podNetworks: [],
      cni: "Cilium, native routing",
    });
  });

  it("contains the addresses in its objects and none of their other text", () => {
    const [program, ...words] = server.kubectl;
    const create = (items: readonly object[]): unknown =>
      execFileSync(program, [...words, "create", "--validate=false", "-f", "-"], {
        input: JSON.stringify({ apiVersion: "v1", kind: "List", items }),
      });
    create(DEFINITIONS);
    execFileSync(program, [...words, "wait", "--for=condition=Established", "crd", "--all"]);
    create(PINNING_OBJECTS);
    const printed = runOnServer(CLUSTER_PINS_SCRIPT);
    const { found = [], unread } = parsePins(printed) ?? {};
    const named = found.flatMap(({ place, lines }) =>
      lines.map(({ kind, key = "-", addresses }) => [place, kind, key, ...addresses].join(" ")),
    );
    expect(named.filter((line) => line.includes(" 10.1.")).sort()).toEqual([
      "BGPPeer router bgp-peer peerIP 10.1.0.254",
      "ConfigMap default/rook-ceph-mon-endpoints ceph data 10.1.0.1 10.1.0.2",
      "ConfigMap kube-system/coredns dns forward 10.1.0.254",
      "ConfigMap kube-system/coredns dns hosts 10.1.0.3",
      "DaemonSet kube-system/kube-vip kube-vip address 10.1.0.9",
      "EndpointSlice default/nas service addresses 10.1.0.5",
      "IPAddressPool default/lan metallb addresses 10.1.0.240-10.1.0.250",
      "NetworkPolicy default/lan network-policy cidr 10.1.0.0/24",
      "Node c calico projectcalico.org/IPv4Address 10.1.0.4/24",
      "PersistentVolume media storage server 10.1.0.5",
      "Service default/shop service externalIPs 10.1.0.20",
    ]);
    expect(unread).toEqual([]);
    expect(printed).not.toContain(SECRET);
  });
});
