import type { HostId } from "#model/index.js";
import { formatPrefix } from "#model/ip/index.js";
import { quoted } from "#model/text/index.js";
import type { PodLease } from "./pod-leases.js";

const WHY_FORWARDING = {
  k3s: "k3s turns it on when it starts",
  rke2: "RKE2 turns it on when it starts",
  kubeadm: "kubeadm asks for it before a node joins",
} as const;

/** What a derived network takes to be so because no file says it; each is one sentence for the operator. */
export const assume = {
  forwardingRouters: (hosts: readonly HostId[]): string =>
    `OpenWrt's own sysctls hold on ${list(hosts)}: forwarding is on, and ARP is answered only on the link that holds the address.`,
  forwardingNodes: (hosts: readonly HostId[], distribution: keyof typeof WHY_FORWARDING): string =>
    `Forwarding is on at ${list(hosts)}, because ${WHY_FORWARDING[distribution]}.`,
  bridgesOfIfupdown2: (hosts: readonly HostId[]): string =>
    `ifupdown2 reads the interfaces files of ${list(hosts)}: whatever \`ip_forward\` says, it turns forwarding on at a bridge that has an address or a VLAN on it, and off at any other.`,
  bridgesOfIfupdown: (hosts: readonly HostId[]): string =>
    `Debian's ifupdown, not ifupdown2, reads the interfaces files of ${list(hosts)}: it leaves the forwarding of their bridges as it is.`,
  promotingLinks: (hosts: readonly HostId[]): string =>
    `systemd-networkd sets \`promote_secondaries\` on the links that it configures at ${list(hosts)}: a second address outlives the first.`,
  kernelDefaults: (): string =>
    "Other sysctls that neither the fleet file nor a configuration states have the kernel's defaults: no forwarding, `rp_filter` 0, `arp_ignore` 0, redirects sent and accepted. No package of a platform sets others in `sysctl.d`.",
  rulesOfFiles: (): string =>
    "Hosts whose files speak of a packet filter have those rules and their cluster's, no others. Rules see bridged frames only on members of a cluster and under Proxmox VE's firewall.",
  noPacketFilter: (): string =>
    "Hosts whose files speak of no packet filter have none. A snapshot of the hosts (`pointsman collect`) shows what they really have.",
  derivedMacs: (count: number): string =>
    `Ports of segments without an Ethernet address in the fleet file (${count}) have one made from their name (02:...).`,
  leases: (hosts: readonly HostId[]): string =>
    `The leases of ${list(hosts)} bring a default route, and a network that is either that of their neighbours or none that the fleet uses. A plan takes what leaves by an uplink to be out of the fleet.`,
  reservations: (hosts: readonly HostId[]): string =>
    `The DHCP reservations of ${list(hosts)} are in force, and no server answers them that the fleet does not have.`,
  podLeases: (cluster: string, leases: readonly PodLease[]): string =>
    `Cluster \`${cluster}\` gives its nodes pod networks in the order of the fleet file: ${leases
      .map((lease) => `\`${lease.host}\` ${formatPrefix(lease.subnet)}`)
      .join(", ")}.`,
  podBridge: (cluster: string): string =>
    `Each node of cluster \`${cluster}\` has run a pod, so that flannel's \`cni0\` is there.`,
  noOverlay: (cluster: string, why: string): string =>
    `The pod network of cluster \`${cluster}\` is not part of the network: ${why}.`,
  liveState: (directory: string): string =>
    `The hosts are as \`${directory}\` has them; \`apply\` looks again before it changes anything.`,
  nobodyBesideFiles: (hosts: readonly HostId[]): string =>
    `No DHCP client or routing daemon runs on ${list(hosts)} for a route that the files state: one has signed it there, and would put its own back.`,
  devices: (hosts: readonly HostId[]): string =>
    `Nobody logs in to ${list(hosts)}: the fleet file describes them. What it does not state (packet filters, address translation, other routes) stays as it is, and what they do while they take a new setting over is not part of the proof.`,
} as const;

/** An assumption about these hosts; none where there are none. */
export function assumeOf(
  hosts: readonly { readonly id: HostId }[],
  say: (hosts: readonly HostId[]) => string,
): readonly string[] {
  return hosts.length === 0 ? [] : [say(hosts.map(({ id }) => id))];
}

const MAX_LISTED = 6;

function list(names: readonly string[]): string {
  return `${quoted(names, MAX_LISTED)}${names.length > MAX_LISTED ? " hosts" : ""}`;
}
