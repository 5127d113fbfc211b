import type { Cluster, HostId, Snapshot } from "#model/index.js";
import type { Ip } from "#model/ip/index.js";

/** The network and the part of it to check. */
export interface VerifyScope {
  readonly snapshot: Snapshot;
  readonly clusters: readonly Cluster[];
  /** Whether cluster TCP ports are probed. */
  readonly hasPorts: boolean;
  /** Whether full-size packets are sent although the MTUs of the hosts are all the same: a switch may have another one. */
  readonly hasFullSize?: boolean;
  /** The address at which the other nodes of its cluster reach a node; null if unknown. */
  readonly nodeAddressOf: (host: HostId) => Ip | null;
  /** Hosts that can send probes. */
  readonly senders: readonly HostId[];
  /** Hosts whose addresses are probed. */
  readonly targets: readonly HostId[];
  /** Addresses that the config files give to a target, and that no host of the snapshot has. They are pinged too. */
  readonly missing?: ReadonlyMap<Ip, HostId>;
}
