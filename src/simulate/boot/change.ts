import type {
  HostConfiguration,
  HostId,
  PodNetworkSetup,
  RequestedFile,
  RequestedWork,
} from "#model/index.js";
import type { SubnetMove } from "#model/pools/index.js";
import type { Quorum } from "#model/quorum/index.js";
import type { UnloadedSetting } from "#simulate/live/index.js";
import type { Network } from "./network.js";

/** The two ends of a change, with their files. */
export interface NetworkEnds {
  readonly before: Network;
  readonly after: Network;
}

/** A change as it was read, from files or from the hosts that have them. `prepareChange` makes it ready for a plan. */
export interface OpenedChange extends NetworkEnds, ChangeDetails {}

/** What is known of a change besides its two networks. */
export interface ChangeDetails {
  /** The snapshot directory with the state of the hosts; null unless a change of files is mapped onto live hosts. */
  readonly liveStart: string | null;
  /** The hosts that both ends were reduced by; null if there are none. */
  readonly down: DownHosts | null;
  /** The corosync and Ceph clusters of the start. */
  readonly quorums: readonly Quorum[];
  /** The hosts that load more firewall rules first. The start's snapshot has those rules already. */
  readonly opening: ReadonlyMap<HostId, FirewallOpening>;
  /** The old configurations plus the rule edits that can be active before the change; empty if there are no such edits. */
  readonly rulesFirst: ReadonlyMap<HostId, HostConfiguration>;
  /** A change file edits firewall rules, and so allows a guarded plan. */
  readonly editsRules: boolean;
  /** What a change file asks of hosts besides edits. */
  readonly requested: ReadonlyMap<HostId, RequestedWork>;
  /** Guarded work is asked for, even if none is left in `requested`. No other files are then looked for. */
  readonly isWorkRequested: boolean;
  /** The nodes that a change file does not reach, although it addresses a group that they belong to. */
  readonly missedNodes: readonly UnlistedNode[];
  /** The files that a change file edits. Unlike those edited by hand, the operator may not think of deploying them. */
  readonly editedFiles: readonly string[];
  /** The files whose start is the text that a host was seen to have. */
  readonly heldPaths: readonly string[];
  /** The subnets that a change file moves. */
  readonly renumbered: readonly SubnetMove[];
  /** The pod networks whose manifests have other settings at the target than at the start. */
  readonly editedPodNetworks: readonly PodNetworkSetup[];
  /** What the config files of live hosts set beyond the state at each end. */
  readonly unloaded: Readonly<Record<keyof NetworkEnds, readonly UnloadedSetting[]>>;
  /** The settings that `plan --load` loads. Their files count as changed, so that daemons read them. */
  readonly loaded: readonly UnloadedSetting[];
  /** The operator has asked for that with `--load`, even if there is nothing to load. */
  readonly isLoad: boolean;
  /** How the edits differ from what the change file asks. It has no bearing on the verdict. */
  readonly remarks: readonly string[];
  /** What was assumed in reading the target. */
  readonly caveats: readonly string[];
}

/** A node of a cluster that the fleet file does not list as one. */
interface UnlistedNode {
  readonly name: string;
  readonly cluster: string;
  /** The selector that misses it, as a change file spells it. */
  readonly group: string;
}

/** What a host's firewalld allows during a change: what it does now, and what the target adds. */
export interface FirewallOpening {
  /** The files that give it those rules. */
  readonly files: readonly (RequestedFile & { readonly text: string })[];
  /** A new profile of NetworkManager names a zone. Only its activation puts the interface there. */
  readonly needsProfile: boolean;
  readonly configuration: HostConfiguration;
}

/** The hosts that take no part in a change, because they did not answer or were left out. */
export interface DownHosts {
  readonly hosts: readonly HostId[];
  /** Those that the operator has named. */
  readonly leftOut: readonly HostId[];
  /** The change with all hosts, from their files. */
  readonly whole: OpenedChange;
  /** The start with the files that they really have, if an earlier run left them out. */
  readonly held?: Network;
}

/** The details of a change that is nothing but two networks. */
export const NO_DETAILS: ChangeDetails = {
  liveStart: null,
  down: null,
  quorums: [],
  opening: new Map(),
  rulesFirst: new Map(),
  editsRules: false,
  requested: new Map(),
  isWorkRequested: false,
  missedNodes: [],
  editedFiles: [],
  renumbered: [],
  editedPodNetworks: [],
  unloaded: { before: [], after: [] },
  loaded: [],
  isLoad: false,
  heldPaths: [],
  remarks: [],
  caveats: [],
};

/** The change from one network to another, of which nothing else is known. For other ends of an existing change, spread that instead. */
export function changeBetween(before: Network, after: Network): OpenedChange {
  return { ...NO_DETAILS, before, after };
}
