import type { Host, HostId } from "#model/index.js";
import type { QuorumEnd } from "#model/quorum/index.js";

/** What a config file's names and addresses refer to. */
export interface QuorumSite {
  /** Those that may be members. */
  readonly hosts: readonly Host[];
  /** Finds a host by its address, or else by its name. */
  readonly locate: (address: string, name?: string) => QuorumEnd;
  /** Whether a host is likely to run Ceph if it is on Ceph's public network, which others may share. */
  readonly mayRunCeph: (host: HostId) => boolean;
}
