import type { Cluster, HostId, Snapshot } from "#model/index.js";
import type { IPv4 } from "#model/ip/index.js";

/** Which part of which network is looked at. */
export interface VerifyScope {
  readonly snapshot: Snapshot;
  readonly clusters: readonly Cluster[];
  /** Whether the TCP ports of clusters are asked for. */
  readonly hasPorts: boolean;
  /** Whether full-size packets are sent although the MTUs of the hosts are all the same: a switch may have another one. */
  readonly hasFullSize?: boolean;
  /** Where the other nodes of its cluster reach a node; null where that is not known. */
  readonly nodeAddressOf: (host: HostId) => IPv4 | null;
  /** Hosts that can be asked. */
  readonly senders: readonly HostId[];
  /** Hosts whose addresses are asked for. */
  readonly targets: readonly HostId[];
}
