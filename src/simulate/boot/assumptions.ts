import type { DistributionFacts, HostId } from "#model/index.js";
import { formatPrefix } from "#model/ip/index.js";
import { quoted } from "#model/text/index.js";
import type { PodLease } from "./pod-leases.js";

/** The assumptions that a derived network makes for facts that are in no file. Each is one sentence for the operator. */
export const assume = {
  forwardingRouters: (hosts: readonly HostId[]): string =>
    `OpenWrt's default sysctls apply on ${list(hosts)}: forwarding is enabled, and each interface answers ARP only for its own addresses.`,
  looseNixos: (hosts: readonly HostId[]): string =>
    `NixOS's default \`rp_filter\` of 2 applies on ${list(hosts)}, unless the fleet file or a module sets another.`,
  forwardingNodes: (hosts: readonly HostId[], { title, program }: DistributionFacts): string =>
    `Forwarding is enabled on ${list(hosts)}, because ${title} ${program === null ? "requires it" : "enables it at startup"}.`,
  bridgesOfIfupdown2: (hosts: readonly HostId[]): string =>
    `ifupdown2 is used on ${list(hosts)}. Regardless of \`ip_forward\`, it enables forwarding on bridges with an address or a VLAN, and disables it on other bridges.`,
  bridgesOfIfupdown: (hosts: readonly HostId[]): string =>
    `Debian's ifupdown (not ifupdown2) is used on ${list(hosts)}. It does not change forwarding on bridges.`,
  promotingLinks: (hosts: readonly HostId[]): string =>
    `systemd-networkd sets \`promote_secondaries\` on its interfaces on ${list(hosts)}, so deleting a primary address keeps the secondary ones.`,
  kernelDefaults: (): string =>
    "Sysctls that are not set in the fleet file or a config file have kernel defaults: no forwarding, `rp_filter` 0, `arp_ignore` 0, redirects sent and accepted. No package overrides them in `sysctl.d`.",
  unreadModules: (hosts: readonly HostId[]): string =>
    `The unread modules and unknown settings of ${list(hosts)} do not take or answer for an address of another host.`,
  settledModules: (hosts: readonly HostId[]): string =>
    `The unread modules of ${list(hosts)} have no network settings: the snapshot matches the files that were read.`,
  rulesOfFiles: (): string =>
    "Hosts with a configured firewall have only those rules and their cluster's rules. Bridged frames are filtered only on cluster nodes and by the Proxmox VE firewall.",
  noPacketFilter: (): string =>
    "Hosts have no firewall unless their config files define one. Run `pointsman collect` to read the actual rules.",
  derivedMacs: (count: number): string =>
    `Interfaces without a MAC address in the fleet file (${count}) use a placeholder (02:...).`,
  leases: (hosts: readonly HostId[]): string =>
    `DHCP gives ${list(hosts)} a default route, and either the neighbours' subnet or one that the fleet does not use. Traffic sent through an uplink leaves the fleet.`,
  tunnels: (hosts: readonly HostId[]): string =>
    `wg-quick starts each file in \`etc/wireguard\` on ${list(hosts)}. Only the addresses and networks of these tunnels are read: what happens inside them needs a snapshot.`,
  advertisements: (): string =>
    "Router advertisements matter only where a config file asks for them, or where a router of the fleet sends them to a host without a static IPv6 address or default route. No host leases an IPv6 address as short as `::10`.",
  reservations: (hosts: readonly HostId[]): string =>
    `The DHCP reservations for ${list(hosts)} are active, and no DHCP server outside the fleet replies.`,
  podLeases: (cluster: string, leases: readonly PodLease[]): string =>
    `Cluster \`${cluster}\` assigns pod subnets in fleet file order: ${leases
      .slice(0, MAX_LISTED)
      .map((lease) => `\`${lease.host}\` ${formatPrefix(lease.subnet)}`)
      .join(", ")}${leases.length > MAX_LISTED ? ", and so on" : ""}.`,
  podBridge: (cluster: string): string =>
    `Every node in cluster \`${cluster}\` has run a pod, so \`cni0\` exists.`,
  noOverlay: (cluster: string, why: string): string =>
    `The pod network of cluster \`${cluster}\` is not simulated: ${why}.`,
  liveState: (directory: string): string =>
    `The hosts still match the snapshot \`${directory}\`. \`pointsman apply\` checks this before it changes anything.`,
  nobodyBesideFiles: (hosts: readonly HostId[]): string =>
    `No DHCP client or routing daemon on ${list(hosts)} still manages a route that the config files set. A route there is marked as added by one, which would restore it if still running.`,
  devices: (hosts: readonly HostId[]): string =>
    `The fleet file correctly describes ${list(hosts)} (no login). Anything it omits (firewall, NAT, other routes) stays unchanged. The proof does not cover the moment when such a device applies a new setting.`,
} as const;

/** An assumption about these hosts; none if the list is empty. */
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
