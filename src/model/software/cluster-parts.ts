import type { Software } from "./software.js";

/** What runs in a cluster beside any pod network, or below several. */
export const CLUSTER_PARTS = [
  {
    name: "Rook",
    resources: [{ name: "cephclusters.ceph.rook.io", kind: "CephCluster", scannedAs: "ceph" }],
    workloads: { names: /ceph/, scannedAs: "ceph" },
  },
  {
    name: "MetalLB",
    resources: [
      { name: "ipaddresspools.metallb.io", kind: "IPAddressPool", scannedAs: "metallb", balancer: "setting" },
      {
        name: "l2advertisements.metallb.io",
        kind: "L2Advertisement",
        scannedAs: "metallb",
        balancer: "setting",
      },
      { name: "bgppeers.metallb.io", kind: "BGPPeer", scannedAs: "bgp-peer", balancer: "peer" },
      { name: "addresspools.metallb.io", kind: "AddressPool", balancer: "setting" },
      { name: "bgpadvertisements.metallb.io", kind: "BGPAdvertisement", balancer: "setting" },
      { name: "bfdprofiles.metallb.io", kind: "BFDProfile", balancer: "setting" },
      { name: "communities.metallb.io", kind: "Community", balancer: "setting" },
    ],
    workloads: { names: /metallb/, scannedAs: "metallb" },
  },
  {
    name: "kube-vip",
    firewall: { oldAddresses: "updated", tables: ["kube[-_]vip"], exact: { tables: [] } },
    workloads: { names: /kube-?vip/, scannedAs: "kube-vip" },
  },
  {
    name: "Kubernetes",
    links: [[/^(?:kube-ipvs0|kube-dummy-if|dummy-if-kube|nodelocaldns)$/, "service", "reserved"]],
    onHost: { untracked: ["kube-*", "nodelocaldns", "dummy-if-kube"], trackedIfNamed: ["nodelocaldns*"] },
    firewall: {
      oldAddresses: "updated",
      chains: ["KUBE-"],
      sets: ["KUBE-"],
      tables: ["kube[-_](proxy|network-policies)"],
      lastingChains: ["nat KUBE-(SERVICES|POSTROUTING)$"],
    },
    workloads: { names: /\/(?:kube-proxy|cluster-info|kubeadm-config)$/, scannedAs: "kubeconfig" },
  },
  {
    name: "CNI bridge",
    links: [[/^cni\d+$/, "pod-bridge", "reserved"]],
    onHost: { untracked: ["cni*"] },
    firewall: {
      oldAddresses: "updated",
      chains: ["CNI-"],
      tables: ["cni[-_]"],
      exact: { tables: ["cni_"] },
      hasOnlyPodRules: true,
    },
  },
  {
    name: "Multus",
    resources: [
      {
        name: "network-attachment-definitions.k8s.cni.cncf.io",
        kind: "NetworkAttachmentDefinition",
        scannedAs: "guest",
      },
    ],
  },
  {
    name: "Open vSwitch",
    links: [[/^genev_sys_/, "pod-tunnel", "reserved"]],
    onHost: { trackedIfNamed: ["genev_sys_*"] },
    alsoOutsideClusters: /^genev_sys_/,
  },
] as const satisfies readonly Software[];
