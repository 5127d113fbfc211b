import { spawnSync } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, it } from "vitest";
import { findPodNetworkSetups, readPodNetworkSettings } from "#formats/pins/index.js";
import { CLUSTER_PINS_SCRIPT, parsePodNetwork } from "#hosts/discover/index.js";
import { SECRET } from "../builders/pinning-files.js";
import { settings } from "../builders/pod-network-manifests.js";
import { scriptText } from "../host-program/script-text.js";
import { ApiServer } from "./api-server.js";
import { placeOf } from "./options.js";
import { definition } from "./pinning-objects.js";

const server = new ApiServer();
const folder = mkdtempSync(join(tmpdir(), "pod-networks-"));
const { calico, configMap, installation, pool } = settings;

function sh(script: string, input = "", code = 0): string {
  const env = { PATH: `${folder}:${process.env["PATH"]}`, HOME: folder };
  const { status, stdout, stderr } = spawnSync("sh", ["-c", script], { input, env, encoding: "utf8" });
  expect(status, stdout + stderr).toBe(code);
  return stdout.trim();
}

/** The host program's request. */
function admit(networks: string, code = 0): string {
  writeFileSync(join(folder, "kube.sh"), scriptText("requests/kube.sh"));
  return sh(`sh ${folder}/kube.sh kube run k3s admit ${networks}`, "", code);
}

const listed = (): string =>
  sh(
    `kubectl get felixconfigurations -o 'jsonpath={range .items[*]}{.metadata.name}={.spec.externalNodesList[*]};{end}'`,
  );

beforeAll(async () => {
  await server.open();
  const kubectl = `exec ${placeOf("kubectl")} ${server.kubectl.slice(1).join(" ")} "$@"`;
  for (const [name, text] of Object.entries({ kubectl, k3s: `shift; ${kubectl}` }))
    writeFileSync(join(folder, name), `#!/bin/sh\n${text}\n`, { mode: 0o755 });
});

afterAll(async () => {
  await server.close();
  rmSync(folder, { recursive: true });
});

it("A cluster without Calico or Cilium has no settings, and nothing to admit", () => {
  expect(parsePodNetwork(sh(CLUSTER_PINS_SCRIPT))).toBeNull();
  expect(admit("10.0.0.0/24")).toBe("no-felix");
});

it("`collect` reads the settings from a real API server, and nothing else", () => {
  const items = [
    ...["IPPool", "FelixConfiguration"].map((kind) => definition(kind, "crd.projectcalico.org", "Cluster")),
    definition("Installation", "operator.tigera.io", "Cluster"),
  ];
  sh(
    "kubectl create -f - && kubectl wait --for condition=established crd --all",
    JSON.stringify({ apiVersion: "v1", kind: "List", items }),
  );
  const env = [
    { name: "IP", value: "autodetect" },
    { name: "IP_AUTODETECTION_METHOD", value: "interface=eth.*" },
    { name: "FELIX_VXLANPORT", valueFrom: { secretKeyRef: { name: "a", key: "b" } } },
    { name: "CALICO_IPV4POOL_VXLAN" },
    { name: "PASSWORD", value: SECRET },
  ];
  const labels = { app: "calico" };
  const template = { metadata: { labels }, spec: { containers: [{ name: "node", image: "node", env }] } };
  const spec = { selector: { matchLabels: labels }, template };
  const daemonSet = { apiVersion: "apps/v1", kind: "DaemonSet", metadata: { name: "calico-node" }, spec };
  const objects = [
    pool("ipipMode: CrossSubnet, vxlanMode: Never"),
    installation("mtu: 1440"),
    calico("FelixConfiguration", `externalNodesList: [10.0.0.0/24, 192.0.2.0/24], other: ${SECRET}`),
    calico("FelixConfiguration", "externalNodesList: [192.0.2.9/32]", "node.a"),
    calico("FelixConfiguration", "logSeverityScreen: Info", "node.b"),
    configMap("cilium-config", { "tunnel-protocol": "geneve", devices: "eth0 eth1", other: SECRET }),
    `---\n${JSON.stringify(daemonSet)}\n`,
  ];
  sh("kubectl create -f -", objects.join(""));
  const printed = sh(CLUSTER_PINS_SCRIPT);
  expect(printed).not.toMatch(new RegExp(`${SECRET}|^unread`, "m"));
  expect(findPodNetworkSetups(readPodNetworkSettings(parsePodNetwork(printed) ?? "", ""))).toMatchObject([
    {
      modes: ["IPIP", "CrossSubnet", "BGP", "Typha"],
      mtu: 1440,
      detection: "interface=eth.*",
      sources: ["10.0.0.0/24", "192.0.2.0/24"],
    },
    { modes: ["Geneve", "health checks"], devices: ["eth0", "eth1"] },
  ]);
});

it("`admit` adds networks wherever the list counts, and takes out only those", () => {
  const before = listed();
  for (const _ of ["first", "again"]) {
    expect(admit("10.0.0.0/24 10.5.0.0/24")).toBe("admitted");
    expect(listed()).toBe(
      "default=10.0.0.0/24 192.0.2.0/24 10.5.0.0/24;node.a=192.0.2.9/32 10.0.0.0/24 10.5.0.0/24;node.b=;",
    );
  }
  admit("");
  expect(listed()).toBe(before);
  expect(sh("kubectl get felixconfigurations -o json")).not.toContain("pointsman");
  admit("10.0.0.0", 64);
});
