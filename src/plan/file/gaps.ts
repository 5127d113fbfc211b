import { z } from "zod";

/** A loss that a plan declares. Any other loss of a protected flow or of an open connection is a fault of the plan. */
export const gapSchema = z.strictObject({
  /** `open-connections`: open connections hang or are reset, and new ones work. `interruption`: no packet passes. */
  kind: z.enum(["open-connections", "interruption"]),
  /** A code such as `mtu-shrinks`; later versions may add others. */
  cause: z.string().min(1),
  hosts: z.array(z.string().min(1)),
  /** The addresses concerned; empty for all addresses of these hosts. */
  addresses: z.array(z.string().min(1)),
  /** The networks at the other end of the connections; missing for all. */
  destinations: z.array(z.string().min(1)).optional(),
  /** Counted from 1; null: when the change is confirmed or rolled back. */
  phase: z.number().int().min(1).nullable(),
  /** The duration; null if the gap does not end by itself. */
  seconds: z.number().min(0).nullable(),
  message: z.string().min(1),
});

/** A loss that a plan declares. */
export type Gap = z.infer<typeof gapSchema>;

/** The causes that this release declares. docs/gaps.md is generated from their comments. */
export type GapCause =
  /** @gap Traffic to, from and through a host stops while its interfaces are rebuilt, as for a new bond or bridge. */
  | "cutover"
  /** @gap After a node's cutover, its pods stay cut off until flannel has moved to the new interface. */
  | "cutover-pods"
  /** @gap Traffic stops while you change a port channel at the switch. */
  | "switch-channel"
  /** @gap Traffic in the native VLAN stops until you have changed the switch port. */
  | "switch-tag"
  /** @gap A port that joins a bridge waits for STP. */
  | "stp-forward-delay"
  /** @gap Guests that the fleet file does not list lose their uplink or gateway for a time. */
  | "guests-cut-off"
  /** @gap Connections hang when their address is removed, or when their router leaves the subnet. */
  | "address-removed"
  /** @gap Masqueraded connections of pods, guests or clients are reset. */
  | "masquerade-reset"
  /** @gap Masqueraded connections are reset if the change is rolled back. */
  | "masquerade-rolled-back"
  /** @gap A client gets the new address of its DNS server after the old one is gone. */
  | "dns-server-moves"
  /** @gap Open connections hang on large packets, because one end lowered its MTU. */
  | "mtu-shrinks"
  /** @gap Open connections stall on large packets until both ends have lowered their MTU. */
  | "mtu-shrinks-in-turn"
  /** @gap Open connections hang on large packets if a raised MTU is rolled back. */
  | "mtu-rolled-back"
  /** @gap Running pods keep their old [MTU](limits.md#mtu), and stop receiving large packets. */
  | "pods-keep-mtu"
  /** @gap Pods are cut off while [Calico](cluster.md#pod-networks) moves to a new interface. */
  | "pod-network-link"
  /** @gap Pods are cut off while Calico moves to a new address. */
  | "pod-network-address"
  /** @gap Pods are cut off if a rollback removes the address that Calico has moved to. */
  | "pod-network-rolled-back"
  /** @gap The old addresses of a load balancer's pool stop answering. */
  | "pool-changes"
  /** @gap The old [virtual IP](cluster.md#control-plane) stops answering. */
  | "vip-moves"
  /** @gap A virtual IP is removed from its host, and keepalived or kube-vip adds it again. */
  | "virtual-address-removed"
  /** @gap Reloading a host's network may remove a virtual IP, until keepalived or kube-vip adds it again. */
  | "holder-reloads"
  /** @gap kube-vip is stopped on a server, and its addresses pause until another server takes over. */
  | "holder-hands-over"
  /** @gap kube-vip loses its API server or interface, and its addresses pause until its Lease expires. */
  | "holder-restarts"
  /** @gap kube-vip's addresses are down while the API is, because no other host can take over. */
  | "no-other-holder"
  /** @gap The addresses of Services pause while MetalLB follows a node to its new address. */
  | "speaker-moves"
  /** @gap A router learns a node's routes again, from the node's new address. */
  | "bgp-session-moves"
  /** @gap OpenWrt restarts an interface. */
  | "netifd-reload"
  /** @gap NetworkManager turns IPv6 off and on. */
  | "profile-reapplied"
  /** @gap wg-quick restarts a tunnel for new addresses, routes or hooks. */
  | "tunnel-restarts";

/** A gap that this release has found. One in a plan file may have a cause of another release. */
export type FoundGap = Gap & { readonly cause: GapCause };

/** The cause of a gap whose length is not known, but whose addresses come back with the API. */
export const NO_HOLDER = "no-other-holder";

/** The addresses whose end a plan declares as a gap, such as a virtual IP that moves. */
export function listGivenUp({
  gaps = [],
}: {
  readonly gaps?: readonly Pick<Gap, "kind" | "cause" | "addresses" | "seconds">[];
}): ReadonlySet<string> {
  return new Set(
    gaps.flatMap(({ kind, cause, seconds, addresses }) =>
      kind === "interruption" && seconds === null && cause !== NO_HOLDER ? addresses : [],
    ),
  );
}
