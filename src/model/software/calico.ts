import type { Software } from "./software.js";

/** BIRD waits for up to 30 s after an error, and retries after 5 s; confd/etc/calico/confd/templates/bird.cfg.template. */
const SESSION_SECONDS = 35;

/**
 * Felix sleeps for 10 s between two looks at its tunnel; felix/dataplane/linux/int_dataplane.go, keepVXLANDeviceInSync. The rest is an
 * allowance for what follows: it recreates the tunnel, and then its routes and neighbours.
 */
const REPAIR_SECONDS = 15;

/** https://github.com/projectcalico/calico */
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
    ipsetBringers: ["calico-node"],
    tables: ["calico"],
    comments: ["cali:"],
    policyChains: ["cali-([ft]w|p[io]|pr[io])-"],
  },
  podNetwork: {
    // Ports: felix/config/config_params.go. Overheads: felix/dataplane/linux/int_dataplane.go, ConfigureDefaultMTUs.
    // Filters: felix/rules/static.go, filterInputChain.
    modes: [
      {
        name: "IPIP",
        ports: [
          {
            protocol: "ipip",
            number: 0,
            purpose: "Calico's IPIP tunnel",
            isSkipped: true,
            isSelfFiltered: true,
          },
        ],
        overhead: 20,
        shownBy: /^tunl0$/,
        // felix/dataplane/linux/ipip_mgr.go gives the device no local address; ipset_hosts_mgr.go lists the sources.
        checksSources: true,
      },
      {
        // It has such a filter too, but sends from the address that the others know; felix/dataplane/linux/vxlan_mgr.go, device.
        name: "VXLAN",
        ports: [
          {
            protocol: "udp",
            number: 4789,
            purpose: "Calico's VXLAN tunnel",
            isSkipped: true,
            isSelfFiltered: true,
          },
        ],
        overhead: 50,
        shownBy: /^vxlan\.calico$/,
        usesNodeLink: true,
      },
      // felix/calc/l3_route_resolver.go, nodeInOurSubnet
      { name: "CrossSubnet", isOnlyAcrossSubnets: true, usesNodeLink: true },
      {
        name: "WireGuard",
        ports: [{ protocol: "udp", number: 51820, purpose: "Calico's WireGuard tunnel" }],
        overhead: 60,
        shownBy: /^wireguard\.cali$/,
      },
      // confd/pkg/backends/calico/bgp_processor.go, processIPPool: BIRD installs the routes that it learns as they are.
      { name: "direct routes", needs: "neighbours", usesNodeLink: true },
      { name: "native routing", needs: "routers", sessionSeconds: SESSION_SECONDS },
      {
        name: "BGP",
        ports: [{ protocol: "tcp", number: 179, purpose: "Calico's BGP sessions" }],
        shownByRoutes: "bird",
        sessionSeconds: SESSION_SECONDS,
      },
      // typha/pkg/syncproto/sync_proto.go, DefaultPort
      {
        name: "Typha",
        ports: [{ protocol: "tcp", number: 5473, purpose: "Calico's Typha", isRoaming: true }],
      },
    ],
    // node/pkg/lifecycle/startup/autodetection/autodetection_linux.go
    skippedLinks:
      /^(?:docker|cbr|dummy|podman|virbr|lxcbr|veth|lo|br-|cali|tunl|flannel|kube-ipvs|cni|nodelocaldns|[\w-]+\.cali)/,
    // node/pkg/lifecycle/startup/startup.go, DEFAULT_MONITOR_IP_POLL_INTERVAL
    following: {
      detectionSeconds: 60,
      repairSeconds: REPAIR_SECONDS,
      annotation: "projectcalico.org/IPv4Address",
      // felix/dataplane/linux/route_mgr.go, noEncapRoute and OnParentDeviceUpdate
      protocol: "80",
    },
    // The others connect to Typha.
    agents: ["k8s-app=calico-typha", "k8s-app=canal", "k8s-app=calico-node"],
    proxyLink: "bpfin.cali",
    rewritesSockets: true,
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

/** Calico's pods on flannel's routes; manifests/canal.yaml. Calico restarts its pods, and flannel chooses its address. */
export const CANAL = {
  name: "Canal",
  podNetwork: {
    madeOf: ["Calico", "flannel"],
    // Ports: flannel, Documentation/backends.md. Overheads: pkg/backend, vxlan_network.go and wireguard_network.go.
    modes: [
      {
        name: "VXLAN",
        ports: [{ protocol: "udp", number: 8472, purpose: "Canal's VXLAN tunnel" }],
        overhead: 50,
        shownBy: /^flannel\.\d+$/,
      },
      {
        name: "WireGuard",
        ports: [{ protocol: "udp", number: 51820, purpose: "Canal's WireGuard tunnel" }],
        overhead: 80,
        shownBy: /^flannel-wg$/,
      },
      { name: "direct routes", needs: "neighbours" },
    ],
  },
} as const satisfies Software;
