import { hex, type Software } from "./software.js";

/** https://github.com/cilium/cilium */
export const CILIUM = {
  name: "Cilium",
  links: [
    [/^cilium_host$/, "pod-gateway", "reserved"],
    [/^cilium_(?:vxlan|geneve|wg)/, "pod-tunnel", "reserved"],
    [/^cilium_/, "cni", "reserved"],
    [/^lxc(?:_health|[\da-f]{12})$/, "pod", "reserved"],
    [/^lxc(?!br)/, "pod", "usual"],
  ],
  onHost: {
    untracked: ["cilium_*", "lxc_health", `lxc${hex(12)}`],
    trackedIfNamed: ["cilium*", "lxc*"],
    numerous: ["lxc*"],
  },
  // LXC's guests may be named like its pods.
  alsoOutsideClusters: /^lxc(?!(?:_health|[\da-f]{12})$)/,
  firewall: {
    oldAddresses: "updated",
    chains: ["CILIUM"],
    // An agent that starts renames its chains for a moment. A rollback must not expect those to stay.
    exact: { chains: ["(OLD_)?CILIUM"], comments: [] },
    // pkg/datapath/iptables/iptables.go, inboundProxyRedirectRule
    proxyChains: ["(OLD_)?CILIUM_PRE_mangle"],
    sets: ["cilium"],
    tables: ["cilium"],
    comments: ["cilium:"],
  },
  // These hand packets to its proxy.
  routing: {
    tables: [2004, 2005],
    marks: [
      [0x200, 0xf00],
      [0xa00, 0xf00],
    ],
    // pkg/datapath/linux/node.go, createDirectRouteSpec; linux_defaults/linux_defaults.go, RTProto
    protocol: "kernel",
  },
  podNetwork: {
    detectedBy: /^cilium_/,
    // Ports: Documentation/operations/system_requirements.rst. Overheads: pkg/mtu/mtu.go.
    modes: [
      {
        name: "VXLAN",
        ports: [{ protocol: "udp", number: 8472, purpose: "Cilium's VXLAN tunnel" }],
        overhead: 50,
        shownBy: /^cilium_vxlan$/,
      },
      {
        name: "Geneve",
        ports: [{ protocol: "udp", number: 6081, purpose: "Cilium's Geneve tunnel" }],
        overhead: 50,
        shownBy: /^cilium_geneve$/,
      },
      {
        name: "WireGuard",
        ports: [{ protocol: "udp", number: 51871, purpose: "Cilium's WireGuard tunnel" }],
        // It includes 15 bytes of padding, which older releases left out; cilium/cilium#45940.
        overhead: 95,
        shownBy: /^cilium_wg0$/,
      },
      { name: "IPsec", ports: [{ protocol: "esp", number: 0, purpose: "Cilium's IPsec" }], overhead: 77 },
      // pkg/datapath/linux/node.go, createDirectRouteSpec: it installs no route to a node behind a gateway.
      { name: "direct routes", needs: "neighbours" },
      { name: "native routing", needs: "routers" },
      {
        name: "health checks",
        ports: [{ protocol: "tcp", number: 4240, purpose: "Cilium's health checks", isOptional: true }],
        shownBy: /^cilium_host$/,
      },
      // bpf/bpf_host.c, handle_ipv4, under ENABLE_HOST_FIREWALL
      { name: "host firewall", filtersNodes: true },
      // That release added pkg/mtu/endpoint_updater.go; cilium/cilium#34314.
      { name: "1.17 or later", followsMtu: true },
    ],
    // pkg/mtu/mtu.go, getRouteMTU
    statesOuterMtu: true,
    // pkg/mtu/cell.go, newForCell; manager.go, Updater; endpoint_updater.go, defaultRouteHook
    resizesPods: true,
    // pkg/ipam/cidrset/cidr_set.go, AllocateNext
    fillsPoolInOrder: true,
    // pkg/datapath/loader, attachNetworkDevices. In bpf/bpf_host.c they take only what is for a Service or a pod.
    nodePrograms: /^cil_(?:from|to)_netdev\b/,
    agents: ["k8s-app=cilium"],
    // cilium/cilium#15406
    lastAgent: "k8s-app=cilium",
    // Documentation/configuration/vlan-802.1q.rst
    vlanSetting: "vlan-bpf-bypass",
    podEntry: "cilium_host",
    proxyLink: "cilium_host",
    rewritesSockets: true,
  },
  resources: [
    { name: "ciliumnodes.cilium.io", kind: "CiliumNode", scannedAs: "cilium" },
    {
      name: "ciliumloadbalancerippools.cilium.io",
      kind: "CiliumLoadBalancerIPPool",
      scannedAs: "metallb",
      balancer: "setting",
    },
    {
      name: "ciliuml2announcementpolicies.cilium.io",
      kind: "CiliumL2AnnouncementPolicy",
      scannedAs: "metallb",
      balancer: "setting",
    },
    {
      name: "ciliumbgppeeringpolicies.cilium.io",
      kind: "CiliumBGPPeeringPolicy",
      scannedAs: "bgp-peer",
      balancer: "evidence",
    },
    {
      name: "ciliumbgpclusterconfigs.cilium.io",
      kind: "CiliumBGPClusterConfig",
      scannedAs: "bgp-peer",
      balancer: "evidence",
    },
    { name: "ciliumnetworkpolicies.cilium.io", kind: "CiliumNetworkPolicy", scannedAs: "network-policy" },
    {
      name: "ciliumclusterwidenetworkpolicies.cilium.io",
      kind: "CiliumClusterwideNetworkPolicy",
      scannedAs: "network-policy",
    },
    { name: "ciliumbgpadvertisements.cilium.io", kind: "CiliumBGPAdvertisement", balancer: "evidence" },
    { name: "ciliumbgppeerconfigs.cilium.io", kind: "CiliumBGPPeerConfig", balancer: "evidence" },
  ],
  workloads: { names: /cilium/, scannedAs: "cilium" },
} as const satisfies Software;
