import type { Software } from "./software.js";

/** https://github.com/projectcalico/calico. Canal is Calico's pods on flannel's tunnel. */
export const CALICO = {
  name: "Calico",
  links: [
    [/^cali[\da-f]{11}$/, "pod", "reserved"],
    [/^cali/, "pod", "usual"],
    [/^(?:tunl0|vxlan\.calico|wireguard\.cali)$/, "pod-gateway", "reserved"],
    [/^bpf(?:in|out)\.cali$/, "cni", "reserved"],
    [/^.*\.cali(?:co)?$/, "pod-tunnel", "usual"],
  ],
  onHost: {
    untracked: ["cali*", "vxlan.calico", "wireguard.cali", "bpfin.cali", "bpfout.cali"],
    trackedIfNamed: ["*.cali", "*.calico", "tunl0"],
    numerous: ["cali*"],
  },
  // Loading the `ipip` module creates it, whichever program loads it.
  alsoOutsideClusters: /^tunl0$/,
  firewall: {
    oldAddresses: "updated",
    chains: ["cali-"],
    sets: ["cali[0-9]"],
    tables: ["calico"],
    comments: ["cali:"],
    policyChains: ["cali-([ft]w|p[io]|pr[io])-"],
  },
  podNetwork: {
    // The others connect to Typha.
    agents: ["k8s-app=calico-typha", "k8s-app=canal", "k8s-app=calico-node"],
    proxyLink: "bpfin.cali",
  },
  resources: [
    { name: "installations.operator.tigera.io", kind: "Installation", scannedAs: "calico" },
    { name: "hostendpoints.crd.projectcalico.org", kind: "HostEndpoint", scannedAs: "calico" },
    { name: "bgppeers.crd.projectcalico.org", kind: "BGPPeer", scannedAs: "bgp-peer", balancer: "evidence" },
    { name: "networkpolicies.crd.projectcalico.org", kind: "NetworkPolicy", scannedAs: "network-policy" },
    {
      name: "globalnetworkpolicies.crd.projectcalico.org",
      kind: "GlobalNetworkPolicy",
      scannedAs: "network-policy",
    },
    {
      name: "globalnetworksets.crd.projectcalico.org",
      kind: "GlobalNetworkSet",
      scannedAs: "network-policy",
    },
  ],
  workloads: { names: /calico|canal|tigera/, scannedAs: "calico" },
} as const satisfies Software;
