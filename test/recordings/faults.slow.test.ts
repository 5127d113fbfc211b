import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { check } from "#commands/index.js";
import { need } from "#model/index.js";
import type { LiveSource } from "#workspace/index.js";
import { diagnoseSnapshot } from "../../src/commands/diagnose/diagnose.js";
import { editedCopy, liveSource, withMovedWorker } from "./recorded-fleet.js";
import { unpackRecording } from "./unpack.js";

const KUBEADM = unpackRecording("kubeadm");
const FLANNEL = unpackRecording("flannel");
const CALICO = unpackRecording("calico");
const KUBE_VIP = unpackRecording("kube-vip");
const METALLB = unpackRecording("metallb");

const kubeadm = (fleet: string, name: string) =>
  liveSource(join(KUBEADM, fleet), join(KUBEADM, fleet, "snapshots", name));
const flannel = (name: string) => liveSource(join(FLANNEL, "fleet"), join(FLANNEL, name));
const calico = (name: string) => liveSource(join(CALICO, "fleet"), join(CALICO, name));
const movedCalico = (name: string) =>
  liveSource(withMovedWorker(join(CALICO, "fleet")), join(CALICO, "snapshots", name));
const kubeVip = (name: string) => liveSource(join(KUBE_VIP, "fleet"), join(KUBE_VIP, "snapshots", name));
const metallb = (name: string) => liveSource(join(METALLB, "fleet"), join(METALLB, name));

function hostGw(): LiveSource {
  const fleet = editedCopy(join(FLANNEL, "fleet"), "pointsman.yaml", (text) =>
    text.replace("backend: vxlan", "backend: host-gw"),
  );
  return liveSource(fleet, join(FLANNEL, "host-gw-after-vxlan"));
}

function findingsOf(source: LiveSource, severity: string) {
  return need(check(source)).findings.filter((finding) => finding.severity === severity);
}

/** `class hosts` of each cause, the likeliest first. */
function causesOf(source: LiveSource): readonly string[] {
  return need(diagnoseSnapshot(source)).causes.map((cause) => `${cause.class} ${cause.hosts}`);
}

it.each<[string, () => LiveSource]>([
  ["kube-proxy's iptables", () => kubeadm("iptables-healthy", "20261226T191709Z")],
  ["a router that was not collected", () => kubeadm("iptables-healthy", "20261226T191354Z")],
  ["measurements under iptables", () => kubeadm("iptables-healthy", "20261226T191627Z")],
  ["a Service without endpoints", () => kubeadm("iptables-services", "20261226T200045Z")],
  ["kube-proxy's nftables", () => kubeadm("nftables-healthy", "20261226T195917Z")],
  ["measurements under nftables", () => kubeadm("nftables-healthy", "20261226T200022Z")],
  ["a new subnet", () => kubeadm("iptables-renumbered", "20261226T194813Z")],
  ["none of the recorded faults", () => kubeadm("iptables-faults", "healthy")],
  ["flannel's VXLAN", () => flannel("healthy")],
  ["pods whose MTU is below that of flannel's tunnel", () => flannel("mtu-lowered-in-configmap")],
  ["flannel's host-gw and a left-over tunnel", hostGw],
  ["Calico's VXLAN", () => calico("snapshots/vxlan-healthy")],
  ["Calico and no `ipset`", () => calico("fleet/snapshots/20270102T185558Z")],
  ["Calico's BGP and a default-deny policy", () => movedCalico("bgp-default-deny")],
  ["kube-vip", () => kubeVip("healthy")],
  ["MetalLB in layer 2", () => metallb("healthy")],
  ["MetalLB's BGP", () => metallb("bgp")],
])("A healthy cluster with %s gets no error and no cause", (_, sourceOf) => {
  const source = sourceOf();
  expect(findingsOf(source, "error")).toEqual([]);
  const { causes, symptoms = [] } = need(diagnoseSnapshot(source));
  expect([causes, symptoms]).toEqual([[], []]);
});

describe("`check` says nothing of", () => {
  it("the MTU in Calico's routes, which is that of their tunnel", () => {
    expect(findingsOf(calico("snapshots/vxlan-healthy"), "note")).toEqual([]);
  });

  it("the routes that flannel's host-gw adds on kubeadm", () => {
    expect(findingsOf(hostGw(), "warning")).toEqual([]);
  });

  it("a new holder's old ARP entry for the virtual IP, unlike such an entry for another host's address", () => {
    const errorsWith = (dst: string) => {
      const { directory, fleet } = kubeVip("healthy");
      const ofCp2 = { dst, dev: "eth0", lladdr: "52:54:00:00:00:0c", state: ["STALE"] };
      const state = editedCopy(directory, "hosts/cp3/neigh.json", () =>
        JSON.stringify([{ ...ofCp2, dst: "10.10.0.12" }, ofCp2]),
      );
      return findingsOf({ kind: "live", directory: state, fleet }, "error").map(({ rule }) => rule);
    };
    expect(errorsWith("10.10.0.100")).toEqual([]);
    expect(errorsWith("10.10.0.11")).toContain("neighbour-not-owner");
  });
});

describe("`diagnose` names only", () => {
  const faulty = (name: string) => () => kubeadm("iptables-faults", name);

  it.each<[string, () => LiveSource, readonly string[]]>([
    ["a stopped API server", faulty("apiserver-stopped"), ["service-down cp2"]],
    ["that and a stopped etcd", faulty("etcd-stopped"), ["etcd-member-down cp3", "service-down cp2"]],
    ["a stopped kubelet", faulty("kubelet-stopped"), ["service-down w1"]],
    ["a FORWARD chain that drops", faulty("forward-drop"), ["forward-drop w1"]],
    ["a deleted route to pods", faulty("pod-route-gone"), ["route-missing cp2"]],
    ["flannel's deleted tunnel", () => flannel("flannel-link-gone"), ["cni-link-missing w2"]],
    ["a deleted default route", () => flannel("no-default-route"), ["no-default-route w1"]],
    ["Calico's closed port", () => movedCalico("vxlan-closed-port"), ["vxlan-port-blocked w2"]],
    ["Calico's unreachable address", () => movedCalico("vxlan-wrong-address"), ["vxlan-wrong-source w2"]],
    ["a virtual IP on two servers", () => kubeVip("virtual-ip-twice"), ["vip-on-two-hosts cp2,cp3"]],
  ])("%s", (_, sourceOf, causes) => {
    expect(causesOf(sourceOf()).toSorted()).toEqual(causes);
  });
});

describe("`check` reports", () => {
  const faulty = (name: string) => () => kubeadm("iptables-faults", name);

  it.each<[string, () => LiveSource, string, string]>([
    ["a FORWARD chain that drops", faulty("forward-drop"), "error forward-drops-pods w1", "FORWARD"],
    ["a deleted route", faulty("pod-route-gone"), "warning configuration-not-in-force cp2", "10.244.21.0/24"],
    ["flannel's deleted tunnel", () => flannel("flannel-link-gone"), "error flannel-link-missing w2", "w2"],
    ["that flannel cannot start", () => flannel("no-default-route"), "warning flannel-next-start w1", "w1"],
    ["Calico's closed port", () => movedCalico("vxlan-closed-port"), "error cluster-port-closed w2", "4789"],
    [
      "Calico's unreachable address",
      () => movedCalico("vxlan-wrong-address"),
      "error pod-network-address w2",
      "192.168.77.22",
    ],
    ["a doubled virtual IP", () => kubeVip("virtual-ip-twice"), "error duplicate-address cp3", "10.10.0.101"],
  ])("%s on its host", (_, sourceOf, head, fact) => {
    const found = need(check(sourceOf())).findings.filter(({ rule }) => rule === head.split(" ")[1]);
    expect(found.map(({ severity, rule, host }) => `${severity} ${rule} ${host}`)).toEqual([head]);
    expect(found[0]?.message).toContain(fact);
  });

  it("the closed port of MetalLB's speakers on each node", () => {
    const errors = findingsOf(metallb("speakers-port-closed"), "error");
    expect(errors.filter(({ message }) => !message.includes("7946"))).toEqual([]);
    expect(new Set(errors.map(({ rule, host }) => `${rule} ${host}`))).toEqual(
      new Set(["cp1", "w1", "w2"].map((host) => `cluster-port-closed ${host}`)),
    );
  });
});
