import type { HostId } from "#model/index.js";

/**
 * What may still mend a failing probe after the commands of a phase have returned. Duplicate address detection is not among them, since
 * the commands wait for it.
 */
export const AWAITED_KINDS = [
  "restart",
  "pod-network",
  "lease",
  "election",
  "tunnel",
  "routing-daemon",
  "manual-step",
  "arp-entry",
  "link",
  "activation",
  "repair",
] as const;

/** Something that a phase sets off on these hosts, and that ends in its own time. */
export interface Awaited {
  readonly kind: (typeof AWAITED_KINDS)[number];
  readonly hosts: readonly HostId[];
  /** Set if it mends only the traffic of a cluster, whose pods are in these networks. It then does not make a NAS or a host answer. */
  readonly podNetworks?: readonly string[];
  /** Set if it mends only the traffic into these networks. */
  readonly networks?: readonly string[];
}
