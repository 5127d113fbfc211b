import { type MaskedTree, maskTree, originalColumn, SECRET_MARK } from "#formats/secrets/index.js";
import {
  attempt,
  type ComparedFiles,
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
  type Result,
  roleOf,
  type Snapshot,
  type Source,
  tellNetworks,
  viewOf,
} from "#model/index.js";
import { type Family, IPV4, type Ip } from "#model/ip/index.js";
import type { Balancers, VrrpInstance } from "#model/pools/index.js";
import type { Measurement } from "#model/probes/index.js";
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

/** A network as a command uses it, whatever its origin. What describes a change between two of them is in `ChangeDetails`. */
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
  /** How the hosts' own config files compare; missing if the command does not need them. */
  readonly heldFiles?: ComparedFiles;
  /** The snapshot directory that the state was read from; missing if it is derived from files. */
  readonly directory?: string;
  /** The inputs that this directory has for no host. They concern only what a plan covers. */
  readonly neverCollected?: readonly Issue[];
  /** A boot of its files gives every host IPv6. */
  readonly hasIpv6?: true;
  /** null for a snapshot directory. */
  readonly fleet: Fleet | null;
  /** Empty for a snapshot directory. */
  readonly configurations: ReadonlyMap<HostId, HostConfiguration>;
  /** The files that it was read from, without their secrets; null for a snapshot directory. */
  readonly tree: MaskedTree | null;
  readonly issues: readonly Issue[];
  /** The issues that report a damaged configuration file, whose content is therefore missing. */
  readonly damage: readonly Issue[];
  /** Assumptions about facts that are in no file. */
  readonly assumptions: readonly string[];
  /** The location of a fact of this network, as a path from here. */
  readonly placeOf: PlaceSource;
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
