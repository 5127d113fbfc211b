import type { QuorumReading } from "#formats/quorum/index.js";
import { type MaskedTree, maskTree, originalColumn, SECRET_MARK } from "#formats/secrets/index.js";
import {
  attempt,
  type ConfigurationTree,
  cached,
  err,
  type Failure,
  type Fleet,
  failureOfIssues,
  familiesOfCluster,
  type HostConfiguration,
  type HostId,
  type Issue,
  nodeIpIn,
  ok,
  type PodNetworkSetup,
  type RequestedFile,
  type RequestedWork,
  type Result,
  roleOf,
  type Snapshot,
  type Source,
  tellNetworks,
  viewOf,
} from "#model/index.js";
import { type Family, IPV4, type Ip } from "#model/ip/index.js";
import type { Balancers, SubnetMove, VrrpInstance } from "#model/pools/index.js";
import type { Measurement } from "#model/probes/index.js";
import type { UnloadedSetting } from "#simulate/live/index.js";
import { nodeAddress } from "./overlay-nodes.js";
import { type FileReader, readHosts } from "./read-configurations.js";
import { deriveSnapshot } from "./snapshot.js";

/** Converts a fact's location into one that the operator can open from here. */
export type PlaceSource = (source: Source) => Source;

/** A fleet with its reader's issues. */
export interface LoadedFleet {
  readonly fleet: Fleet;
  readonly issues: readonly Issue[];
}

/** A network as a command uses it, whatever its origin. */
export interface Network {
  readonly snapshot: Snapshot;
  /** The result of a cold boot, if the snapshot is live and the configuration is known. */
  readonly booted?: Snapshot;
  /** Measured connectivity between the hosts in this state; missing if nothing was measured. */
  readonly measurement?: Measurement;
  /** Missing if there are none, or if the command does not need them. */
  readonly balancers?: Balancers;
  /** Missing if there are none, or if the command does not need them. */
  readonly vrrp?: readonly VrrpInstance[];
  /** For the start of a change: its corosync and Ceph clusters; missing if there are none. */
  readonly quorums?: NetworkQuorums | undefined;
  /** The snapshot directory that the state was read from; missing if it is derived from files. */
  readonly directory?: string;
  /** A boot of its files gives every host IPv6. */
  readonly hasIpv6?: true;
  /** null for a snapshot directory. */
  readonly fleet: Fleet | null;
  /** Empty for a snapshot directory. */
  readonly configurations: ReadonlyMap<HostId, HostConfiguration>;
  /** For edited files: the old configurations plus the rule edits that can be active before the change; missing if there are none. */
  readonly rulesFirst?: ReadonlyMap<HostId, HostConfiguration>;
  /** For the start of a change: the hosts that load more firewall rules first. The snapshot has those rules already. */
  readonly opening?: ReadonlyMap<HostId, FirewallOpening>;
  /** For the target of a change file that edits firewall rules, and so allows a guarded plan. */
  readonly editsRules?: true;
  /** For the target of a change file that allows a guarded plan: what it asks of hosts besides edits. */
  readonly requested?: ReadonlyMap<HostId, RequestedWork>;
  /** For the target of a change: the pod networks whose manifests have other settings than at the start. */
  readonly editedPodNetworks?: readonly PodNetworkSetup[];
  /** For the target of a change file; missing if no subnet moves. */
  readonly renumbered?: readonly SubnetMove[];
  /** For edited files: how the edits differ from what the change file asks. It has no bearing on the verdict. */
  readonly remarks?: readonly string[];
  /** For the target of a change: what was assumed in reading it. */
  readonly caveats?: readonly string[];
  /** The files that it was read from, without their secrets; null for a snapshot directory. */
  readonly tree: MaskedTree | null;
  readonly issues: readonly Issue[];
  /** The issues that report a damaged configuration file, whose content is therefore missing. */
  readonly damage: readonly Issue[];
  /** Assumptions about facts that are in no file. */
  readonly assumptions: readonly string[];
  /** For the start of a change to live hosts: the snapshot directory with their state. */
  readonly liveStart?: string;
  /** For either end of a change to live hosts: what their config files set beyond that state. */
  readonly unloaded?: readonly UnloadedSetting[];
  /** For the target of `plan --load`: the settings that it loads. Their files count as changed, so that daemons read them. */
  readonly loaded?: readonly UnloadedSetting[];
  /** For the start of a change: the hosts that both ends were reduced by; missing if there are none. */
  readonly down?: DownHosts | undefined;
  /** The location of a fact of this network, as a path from here. */
  readonly placeOf: PlaceSource;
}

/** The clusters that a change starts with. */
interface NetworkQuorums extends Pick<QuorumReading, "found"> {
  /** @deprecated Only for users of the library; read the network's `issues`. */
  readonly unread: readonly { readonly path: string; readonly why: string }[];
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
  /** Both ends of the change with all hosts, from their files. */
  readonly whole: Readonly<Record<"before" | "after", Network>>;
  /** The start with the files that they really have, if an earlier run left them out. */
  readonly held?: Network;
}

/** Derives a fleet's network from a config directory. */
export function networkOf(
  { fleet, issues }: LoadedFleet,
  tree: ConfigurationTree,
  { read, placeOf }: { readonly read: FileReader; readonly placeOf: PlaceSource },
): Result<Network, Failure> {
  const configurations = readHosts(fleet, tree, read);
  if (!configurations.ok) return configurations;
  const derived = deriveSnapshot(fleet, configurations.value);
  const ofFiles = [...configurations.value.values()].flatMap((configuration) => configuration.issues);
  return ok({
    ...derived,
    ...([...derived.snapshot.hosts.values()].some(({ ipv6 }) => ipv6) && { hasIpv6: true as const }),
    fleet: withIpv6Networks(fleet, configurations.value),
    tree: maskTree(tree),
    issues: [...issues, ...derived.issues],
    damage: ofFiles.filter((issue) => issue.severity === "error"),
    placeOf: withOriginalColumns(tree, placeOf),
  });
}

/** Only the servers' settings may show that a cluster uses IPv6. */
function withIpv6Networks(fleet: Fleet, configurations: Network["configurations"]): Fleet {
  const clusters = fleet.clusters.map((cluster) => tellNetworks(cluster, configurations));
  return clusters.some(({ podCidrs }) => podCidrs !== undefined) ? { ...fleet, clusters } : fleet;
}

/** Readers count columns in the masked text, where a mask may differ in length from its secret. */
export function withOriginalColumns(tree: ConfigurationTree, placeOf: PlaceSource): PlaceSource {
  const known = new Map<string, ReturnType<typeof originalColumn>>();
  return (source) => {
    const { file, line, column } = source;
    const place = placeOf(source);
    if (column <= SECRET_MARK.length) return place;
    const text = (): string => {
      const read = attempt(() => ok(tree.read(file)));
      return (read.ok ? read.value : null) ?? "";
    };
    return { ...place, column: cached(known, file, () => originalColumn(file, text()))(line, column) };
  };
}

/** A network without damage, or the damage as a failure. */
export function wholeNetwork(opened: Result<Network, Failure>): Result<Network, Failure> {
  if (!opened.ok || opened.value.damage.length === 0) return opened;
  const { damage, placeOf } = opened.value;
  return err(
    failureOfIssues(
      damage.map((issue) => ({ ...issue, source: issue.source === null ? null : placeOf(issue.source) })),
      "",
    ),
  );
}

/** The address that k3s gives its node at startup: `--node-ip`, else that of the link it chooses; null if unknown. */
export function nodeAddressOf(
  { snapshot, configurations }: Network,
  id: HostId,
  family: Family = IPV4,
): Ip | null {
  const host = snapshot.hosts.get(id);
  const k3s = configurations.get(id)?.k3s ?? null;
  return nodeIpIn(k3s, family) ?? (host === undefined ? null : nodeAddress(viewOf(host, family), k3s));
}

/** The families of a host's cluster, the primary one first; IPv4 outside any cluster. */
export function nodeFamiliesOf({ fleet }: Network, id: HostId): readonly Family[] {
  const cluster = fleet?.clusters.find((each) => each.podCidrs && roleOf(each, id) !== null);
  return cluster === undefined ? [IPV4] : familiesOfCluster(cluster);
}

/** `nodeAddressOf` in each of those families. */
export function nodeAddressesIn(network: Network, id: HostId): readonly Ip[] {
  return nodeFamiliesOf(network, id).flatMap((family) => nodeAddressOf(network, id, family) ?? []);
}

/** A network of files after its fleet, or `hasIpv6`, has changed. */
export function bootAgain(network: Network): Network {
  if (network.fleet === null) return network;
  const { snapshot, issues } = deriveSnapshot(network.fleet, network.configurations, network.hasIpv6);
  const isOfBoot = ({ code }: Issue): boolean => code.startsWith("boot/");
  const others = network.issues.filter((issue) => !isOfBoot(issue));
  return { ...network, snapshot, issues: [...others, ...issues.filter(isOfBoot)] };
}
