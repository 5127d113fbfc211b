import { hex, type Software } from "./software.js";

/** Pod networks of which little more than the names is known. */
export const OTHER_POD_NETWORKS = [
  {
    name: "OVN-Kubernetes",
    links: [[/^ovn-k8s-/, "cni", "reserved"]],
    onHost: { untracked: ["ovn-k8s-*"] },
    podNetwork: { proxyLink: "ovn-k8s-mp0" },
  },
  {
    name: "Weave Net",
    links: [[/^weave$/, "cni", "reserved"]],
    onHost: { trackedIfNamed: ["weave"] },
    // It also connects plain Docker hosts.
    alsoOutsideClusters: /^weave$/,
    firewall: { oldAddresses: "updated", chains: ["WEAVE"], sets: ["weave"] },
    podNetwork: {},
  },
  {
    name: "Kube-OVN",
    links: [[/^ovn0$/, "cni", "guess"]],
    podNetwork: { proxyLink: "ovn0" },
  },
  {
    name: "kube-router",
    links: [[/^kube-bridge$/, "pod-bridge", "reserved"]],
    onHost: { untracked: ["kube-bridge"] },
    firewall: {
      oldAddresses: "updated",
      chains: ["KUBE-(ROUTER|NWPLCY|POD-FW)"],
      sets: ["KUBE-(SRC|DST)", "kube-router"],
      tables: ["kube[-_]router"],
      comments: ["kube-router", "KUBE-ROUTER"],
      policyChains: ["KUBE-(POD-FW|NWPLCY)-"],
    },
    podNetwork: { proxyLink: "kube-dummy-if" },
  },
  {
    name: "kubenet",
    links: [[/^cbr\d+$/, "pod-bridge", "guess"]],
    firewall: { oldAddresses: "updated", comments: ["kubenet:"], exact: { comments: [] } },
  },
  {
    name: "kindnet",
    firewall: { oldAddresses: "updated", tables: ["kindnet"] },
  },
  {
    name: "Amazon VPC CNI",
    links: [[/^eni[\da-f]{11}$/, "pod", "usual"]],
    onHost: { trackedIfNamed: [`eni${hex(8)}*`] },
  },
  {
    name: "Azure CNI",
    links: [[/^azv/, "pod", "usual"]],
    onHost: { trackedIfNamed: ["azv*"] },
  },
  {
    name: "GKE",
    links: [[/^gke[\da-f]{11}$/, "pod", "usual"]],
    onHost: { trackedIfNamed: [`gke${hex(8)}*`] },
  },
] as const satisfies readonly Software[];
