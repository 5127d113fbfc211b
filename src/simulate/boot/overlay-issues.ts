import {
  type Cluster,
  type ClusterMember,
  type HostId,
  type Issue,
  issuesOf,
  type LinkName,
  MAIN_TABLE,
  type Refusal,
  type Source,
} from "#model/index.js";
import { formatIp, formatPrefix, type Ip, isIPv6, type Prefix } from "#model/ip/index.js";

const { error, warning, unmodelled } = issuesOf("overlay");

/** The issues that can arise when deriving a pod network, one per message. */
export const overlayIssue = {
  noSubnetLeft: error.located("no-pod-subnet-left", (member: ClusterMember, podCidr: Prefix) => ({
    source: member.source,
    message: `The pod CIDR \`${formatPrefix(podCidr)}\` has no free subnet for \`${member.host}\`.`,
    hint: "Use a larger pod CIDR, or set `podCidr` for each node.",
  })),
  subnetOutside: error.located(
    "pod-subnet-outside",
    (member: ClusterMember, subnet: Prefix, podCidr: Prefix) => ({
      source: member.source,
      message: `The pod subnet \`${formatPrefix(subnet)}\` of \`${member.host}\` is outside the pod CIDR \`${formatPrefix(podCidr)}\`.`,
      hint: "Correct `podCidr` for the node or the cluster.",
    }),
  ),
  noNodeLink: error("no-node-link", (host: HostId) => ({
    message: `\`${host}\` has no default route, so flannel cannot choose an interface.`,
    hint: "Add a valid default route, or set `flannel-iface`.",
  })),
  leasedNodeLink: unmodelled.located(
    "leased-node-link",
    (
      host: HostId,
      link: LinkName,
      { source, podCidr }: { readonly source: Source; readonly podCidr: Prefix },
    ) => ({
      source,
      message: `The pod network on \`${host}\` is unknown: flannel uses \`${link}\`, which ${isIPv6(podCidr.address) ? "has no static IPv6 address" : "gets its address from DHCP"}.`,
      hint: isIPv6(podCidr.address)
        ? "Pass `--snapshot`, or give the interface a static IPv6 address."
        : "Pass `--snapshot`, add the DHCP server's config files with a reservation, or set `flannel-iface` to a different interface.",
      concerns: "lease",
      lease: { link, kind: "wired", routes: [{ table: MAIN_TABLE, destination: podCidr, metric: 0 }] },
    }),
  ),
  vpnNodeLink: unmodelled("vpn-node-link", (host: HostId, link: LinkName) => ({
    message: `The pod network on \`${host}\` is unknown: flannel uses \`${link}\`, which a VPN creates at run time.`,
    hint: "Pass `--snapshot`. Pods get less than the VPN's MTU (1280 in Tailscale). If the VPN recreates the interface, restart k3s to restore flannel's routes.",
  })),
  /** The other nodes have a route to the pods of an omitted node, but its next hop is unknown. */
  leasedPeer: (found: Issue, link: LinkName): readonly Issue[] =>
    found.lease === undefined ? [] : [{ ...found, lease: { ...found.lease, link } }],
  noNodeAddress: error("no-node-address", (host: HostId, link: LinkName) => ({
    message: `flannel uses \`${link}\` on \`${host}\`, which has no global address.`,
    hint: "Give the interface an address, or set `flannel-iface` to a different one.",
  })),
  nodeIpElsewhere: warning("node-ip-elsewhere", (host: HostId, nodeIp: Ip, used: Ip) => ({
    message: `flannel on \`${host}\` uses \`${formatIp(used)}\`, the first address of its interface, instead of the node address \`${formatIp(nodeIp)}\`.`,
    hint: "Set `flannel-iface` to the interface with the node address, and list that address first.",
  })),
  leaseOutranked: warning("lease-outranked", (host: HostId, leased: Ip, other: Ip) => ({
    message: `flannel 0.28 and later may announce \`${formatIp(other)}\` for \`${host}\` instead of \`${formatIp(leased)}\`: it prefers a permanent address to a DHCP lease.`,
    hint: "Make the node's address static (`dhcp: false` in a change file) before flannel restarts.",
  })),
  unroutedAnnounced: error("lease-outranked", (host: HostId, other: Ip, peer: HostId) => ({
    message: `The pods on \`${host}\` may be cut off at its next boot: \`${formatIp(other)}\` comes up before the DHCP lease, so flannel announces it, and \`${peer}\` is not known to reach it.`,
    hint: "First make the node's address static (`dhcp: false` in a change file), or put the second address on another interface.",
  })),
  refused: error("refused", (host: HostId, what: string, refusal: Refusal) => ({
    message: `The kernel on \`${host}\` rejects flannel's ${what}: \`${refusal.kernelMessage}\`.`,
    hint: "Put all nodes on one segment and subnet, or use a backend that works across routers, such as `vxlan`.",
  })),
  notModelled: unmodelled.located("backend", (cluster: Cluster, backend: string) => ({
    source: cluster.source,
    message: `Cluster \`${cluster.name}\` uses the flannel backend \`${backend}\`. Only \`vxlan\` and \`host-gw\` are modelled.`,
    hint: "Test the pod network on the live cluster. It is not checked here.",
  })),
} as const;
