import { spawnSync } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, it } from "vitest";
import { findBalancers, readManifest } from "#formats/pins/index.js";
import { CLUSTER_PINS_SCRIPT, POOLS_SCRIPT, parsePools } from "#hosts/discover/index.js";
import { formatRanges } from "#model/pools/index.js";
import { copyKubeVip, retireKubeVip } from "#plan/activation/index.js";
import { guardedStepsOf } from "#plan/file/index.js";
import { storedPlan } from "../builders/control-plane.js";
import { SECRET } from "../builders/pinning-files.js";
import { ApiServer } from "./api-server.js";
import { placeOf } from "./options.js";
import { definition } from "./pinning-objects.js";
import { planGuarded, withManifests } from "./plan-guarded.js";
import { balancedService, bgpPeer, kubeVip, ofMetalLb, POOLS } from "./pool-manifests.js";

const server = new ApiServer();
const folder = mkdtempSync(join(tmpdir(), "pools-"));
const range = (tens: number): string => `10.0.0.${tens}0-10.0.0.${tens}9`;
const OLD =
  POOLS.metallb(range(2)) + POOLS.legacy(range(3)) + POOLS.kubeVip(range(4)) + POOLS.cilium(range(5));
const NEW =
  POOLS.metallb(range(12)) +
  POOLS.legacy(range(13)) +
  POOLS.kubeVip(range(14)) +
  POOLS.metallb(range(15), "more");

/** MetalLB's choice for one Service: the address that it requests, or else the first of the pool (controller/service.go). */
const ASSIGN = `ip=$(kubectl get service/shop ipaddresspool/lan -o 'jsonpath={.items[*].spec.loadBalancerIP} {.items[*].spec.addresses}' | grep -oE '[0-9.]+' | head -n 1)
kubectl patch service/shop --subresource status -p '{"status":{"loadBalancer":{"ingress":[{"ip":"'\${GIVEN:-$ip}'"}]}}}'`;

function sh(script: string, input = "", code = 0): string {
  const env = { PATH: `${folder}:${process.env["PATH"]}`, SAVED: folder, HOME: folder };
  const { status, stdout, stderr } = spawnSync("sh", ["-c", script], { input, env, encoding: "utf8" });
  expect(status, stdout + stderr).toBe(code);
  return stdout;
}

function activationOf(before: string, after: string, collected?: string) {
  const { plan } = storedPlan(planGuarded(withManifests(before, after), collected));
  expect(JSON.stringify(plan)).not.toContain(SECRET);
  return { save: "", activate: "", undo: "", ...guardedStepsOf(plan)[0]?.activations[0] };
}

function collect(): string {
  const printed = sh(CLUSTER_PINS_SCRIPT);
  expect(printed).not.toMatch(new RegExp(`${SECRET}|^unread`, "m"));
  return parsePools(printed) ?? "";
}

function poolsIn(text: string): readonly string[] {
  return findBalancers(readManifest(text, ""))
    .pools.map(({ name, ranges, announcers }) => `${name} ${formatRanges(ranges)} ${announcers}`)
    .sort();
}

const ANNOUNCER = kubeVip("svc_enable", "vip_arp", "lb_class_only");

beforeAll(async () => {
  await server.open();
  const kubectl = `exec ${placeOf("kubectl")} ${server.kubectl.slice(1).join(" ")} "$@"`;
  // The controller acts whenever a step waits for it.
  for (const [name, text] of Object.entries({ kubectl, k3s: `shift; ${kubectl}`, sleep: ASSIGN }))
    writeFileSync(join(folder, name), `#!/bin/sh\n${text}\n`, { mode: 0o755 });
  const items = [
    definition("IPAddressPool", "metallb.io", "Namespaced", "v1beta1"),
    definition("ServiceL2Status", "metallb.io", "Namespaced", "v1beta1"),
    definition("BGPPeer", "metallb.io", "Namespaced", "v1beta2"),
    definition("BFDProfile", "metallb.io", "Namespaced", "v1beta1"),
    definition("CiliumLoadBalancerIPPool", "cilium.io", "Cluster", "v2"),
  ];
  sh(
    "kubectl create --validate=false -f - && kubectl wait --for=condition=Established crd --all",
    JSON.stringify({ apiVersion: "v1", kind: "List", items }),
  );
  sh(
    "kubectl create --validate=false -f - && GIVEN=10.0.0.27 sleep",
    OLD + ANNOUNCER + balancedService("shop"),
  );
});

afterAll(async () => {
  await server.close();
  rmSync(folder, { recursive: true });
});

it("A real API server's pools are read like their manifests, changed, and restored with each Service's address", () => {
  const before = collect();
  expect(poolsIn(before), before).toEqual(poolsIn(OLD + ANNOUNCER));
  const { save, activate, undo } = activationOf(OLD, NEW, before);
  sh(save);
  sh(activate);
  const after = collect();
  expect(poolsIn(after)).toEqual(poolsIn(NEW + ANNOUNCER));
  expect(after).toContain('"ip":"10.0.0.120"');
  expect(sh("kubectl get configmap config -o yaml")).toContain(SECRET);
  sh(undo);
  sh(undo);
  expect(collect()).toBe(before);
});

it("BGP peers are created, edited, deleted and restored, and their passwords stay in the cluster", () => {
  const old = bgpPeer(`password: ${SECRET}, holdTime: 90s, sourceAddress: "fd00::"`);
  const read = (): string =>
    sh("kubectl get bgppeers,bfdprofiles -o 'jsonpath={range .items[*]}{.metadata.name} {.spec} {end}'");
  sh("kubectl create --validate=false -f -", old);
  const start = read();
  const edited = old.replace("90s", "30s");
  const added = bgpPeer("bfdProfile: fast, passwordSecret: { name: bgp }", "second");
  const grow = activationOf(old, edited + added + ofMetalLb("BFDProfile", "", "fast"), collect());
  sh(grow.save, "", 1);
  sh(`kubectl create secret generic bgp --from-literal=password=${SECRET}`);
  sh(`(${grow.save}) && (${grow.activate})`);
  expect(read()).toMatch(new RegExp(`^router .*"30s".*${SECRET}.* second .*"name":"bgp".* fast `));
  sh(grow.undo);
  expect(read()).toBe(start);
  const remove = activationOf(old, "", collect());
  sh(`(${remove.save}) && (${remove.activate})`);
  expect(read()).toBe("");
  sh(remove.undo);
  expect(read()).toBe(start);
});

it("A Service is read with whether it has a ready endpoint, and with the speaker that last claimed it", () => {
  const read = () =>
    findBalancers(readManifest(parsePools(sh(POOLS_SCRIPT)) ?? "", "")).services[0]?.object.reported;
  const slice = (name: string, ready: boolean) => ({
    ...{ apiVersion: "discovery.k8s.io/v1", kind: "EndpointSlice", addressType: "IPv4" },
    metadata: { name, labels: { "kubernetes.io/service-name": "shop" } },
    endpoints: [{ addresses: ["10.42.0.5"], conditions: { ready } }],
  });
  const status = {
    ...{ apiVersion: "metallb.io/v1beta1", kind: "ServiceL2Status" },
    metadata: { name: "l2-a", labels: { "metallb.io/node": "w2" } },
    status: { node: "w1", serviceName: "shop", serviceNamespace: "default", interfaces: [{ name: "eth0" }] },
  };
  const create = (...items: readonly object[]) =>
    sh("kubectl create --validate=false -f -", JSON.stringify({ apiVersion: "v1", kind: "List", items }));
  create(slice("shop-a", false));
  expect(read()).toEqual({ isReady: false });
  create(slice("shop-b", true), status);
  expect(read()).toEqual({ isReady: true, speakers: [{ node: "w2", interfaces: ["eth0"] }] });
});

it("The scan finds the interface that a Service chooses for kube-vip", () => {
  expect(sh(CLUSTER_PINS_SCRIPT)).not.toContain("eth77");
  sh("kubectl annotate service/shop kube-vip.io/serviceInterface=eth77");
  expect(sh(CLUSTER_PINS_SCRIPT)).toContain("eth77");
});

it("A plan from files alone stops before it changes a pool that differs, or strands a Service", () => {
  const saveFrom = (tens: number): string =>
    sh(activationOf(POOLS.metallb(range(tens)), POOLS.metallb(range(12))).save, "", 1);
  expect(saveFrom(6)).toContain("is not as the plan expects");
  sh("kubectl annotate service/shop metallb.io/loadBalancerIPs=10.0.0.27");
  expect(saveFrom(2)).toContain("Service default/shop requests");
});

it.each([
  ["true", "holder true true"],
  ["false", ""],
])("A copy of kube-vip takes over the control plane, with svc_enable %s", (hasServices, left) => {
  const original = kubeVip("address=10.0.0.10", "cp_enable", "vip_arp", `svc_enable=${hasServices}`);
  sh(
    "kubectl create --validate=false -f -",
    original.replace("kube-vip-ds", "holder").replace("kube-system", "default"),
  );
  const move = {
    from: "10.0.0.10",
    to: "10.0.0.20",
    kubectl: "kubectl",
    daemonSet: { name: "holder", namespace: "default" },
  };
  const [copy, retire] = [copyKubeVip(move), retireKubeVip(move)];
  const values = ["address", "vip_arp", "svc_enable"].map((name) => `{..env[?(@.name=="${name}")].value}`);
  const list = (): string =>
    sh(
      `kubectl get daemonsets -o 'jsonpath={range .items[*]}{.metadata.name} ${values.join(" ")} {end}' | xargs`,
    ).trim();
  sh(`(${copy.save}) && (${copy.activate}) && (${retire.save}) && (${retire.activate})`);
  expect(list()).toBe(`${left} kube-vip-10-0-0-20 10.0.0.20 true false`.trim());
  sh(`(${retire.undo}) && (${copy.undo})`);
  expect(list()).toBe(`holder 10.0.0.10 true ${hasServices}`);
  sh("kubectl delete daemonset/holder");
});

const PORTS = {
  ports: [{ name: "metrics", containerPort: 2112 }],
  livenessProbe: { httpGet: { port: "metrics" } },
  readinessProbe: { tcpSocket: { port: 10260 } },
};

it.each([
  ["DaemonSet", PORTS],
  ["Pod", PORTS],
  ["Pod", {}],
])("A copy of kube-vip's %s needs no port of the original: %j", (kind, given) => {
  const settings = { address: "10.0.0.10", cp_enable: "true", vip_arp: "true", health_check_port: "10260" };
  const env = Object.entries(settings).map(([name, value]) => ({ name, value }));
  const containers = [
    { name: "helper", image: "h" },
    { name: "kube-vip", image: "k", args: ["manager"], env, ...given },
  ];
  const [pod, labels] = [{ hostNetwork: true, containers }, { app: "vip" }];
  const isSet = kind === "DaemonSet";
  const metadata = { name: "monitored", namespace: "default" };
  const spec = isSet
    ? { selector: { matchLabels: labels }, template: { metadata: { labels }, spec: pod } }
    : pod;
  const original = JSON.stringify({ apiVersion: isSet ? "apps/v1" : "v1", kind, metadata, spec });
  sh(
    isSet ? "kubectl create -f -" : 'mkdir -p "$HOME/static" && cat >"$HOME/static/kube-vip.yaml"',
    original,
  );
  const move = { from: "10.0.0.10", to: "10.0.0.20", kubectl: "kubectl", daemonSet: isSet ? metadata : null };
  sh(copyKubeVip(move).save?.replaceAll("/etc/kubernetes/manifests", `${folder}/static`) ?? "");
  const copy = sh('kubectl create -f "$SAVED/new" --dry-run=server -o json');
  sh("kubectl delete daemonset/monitored --ignore-not-found");
  expect(copy).not.toMatch(/2112|10260|Probe/);
  expect(copy).toMatch(/"helper".*"manager".*"10\.0\.0\.20".*"127\.0\.0\.1:0"/s);
});
