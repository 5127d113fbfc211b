import { fillUnread, joinState } from "#live/index.js";
import {
  type ConfigurationTree,
  err,
  type Fleet,
  type HostConfiguration,
  type HostId,
  type Issue,
  type Measurement,
  ok,
  type Result,
  type Snapshot,
  type Source,
} from "#model/index.js";
import { deriveSnapshot } from "./derive/snapshot.js";
import type { Failure } from "./failure.js";
import { deriveSeeded } from "./live/derive-seeded.js";
import { type LoadedFleet, loadFleet } from "./load-fleet.js";
import { loadSnapshot } from "./load-snapshot.js";
import { readMeasured } from "./measured/read-measured.js";
import { say } from "./messages.js";
import { readConfigurations } from "./read-configurations.js";
import type { NixUse } from "./read-nixos-file.js";
import { type PlaceSource, placesBelow, placesInTree } from "./source-places.js";
import { openTree } from "./tree/tree-reference.js";

/** Where the operator says that the network is described. */
export type NetworkSource =
  | { readonly kind: "snapshot"; readonly directory: string }
  | FleetSource
  | LiveSource
  /** One that is open already, such as that of edited files. */
  | { readonly kind: "open"; readonly network: Network };

/** A fleet file and the configuration that it names. */
export interface FleetSource {
  readonly kind: "fleet";
  readonly file: string;
  /** A folder, `git:REVISION`, or null for the folder of the fleet file. */
  readonly tree: string | null;
  /** Whether an installed `nix-instantiate` may be asked; it is where this is missing. */
  readonly nix?: NixUse;
}

/** Live state and the fleet that it belongs to. */
export interface LiveSource {
  readonly kind: "live";
  /** A snapshot directory. */
  readonly directory: string;
  readonly fleet: FleetSource;
}

/** A network as a verb works on it, wherever it came from. */
export interface Network {
  readonly snapshot: Snapshot;
  /** What a cold boot of the configuration gives, where the snapshot is live and the configuration is known. */
  readonly booted?: Snapshot;
  /** What worked between the hosts in this state; missing where nothing was measured. */
  readonly measurement?: Measurement;
  /** null for a snapshot directory. */
  readonly fleet: Fleet | null;
  /** Empty for a snapshot directory. */
  readonly configurations: ReadonlyMap<HostId, HostConfiguration>;
  /** Of edited files: those of before with the edits of rules that can be in force before the change; missing where there are none. */
  readonly rulesFirst?: ReadonlyMap<HostId, HostConfiguration>;
  /** The files that it was read from; null for a snapshot directory. */
  readonly tree: ConfigurationTree | null;
  readonly issues: readonly Issue[];
  /** Of the issues those that say that a configuration file is damaged: what it would say is missing. */
  readonly damage: readonly Issue[];
  /** What was taken to be so because no file says it. */
  readonly assumptions: readonly string[];
  /** Where a fact of this network stands, as a path from here. */
  readonly placeOf: PlaceSource;
}

/** As `openNetwork`, for verbs whose result would mislead where a part of the input is missing: damage is a failure. */
export function openWholeNetwork(source: NetworkSource): Result<Network, Failure> {
  return wholeNetwork(openNetwork(source));
}

/** A network without damage, or the damage as a failure. */
export function wholeNetwork(opened: Result<Network, Failure>): Result<Network, Failure> {
  if (!opened.ok || opened.value.damage.length === 0) return opened;
  const { damage, placeOf } = opened.value;
  return err(
    say.issues(
      damage.map((issue) => ({ ...issue, source: issue.source === null ? null : placeOf(issue.source) })),
      "",
    ),
  );
}

/** Reads a snapshot directory, derives what a cold boot of the fleet's configuration gives, or joins the two. */
export function openNetwork(source: NetworkSource): Result<Network, Failure> {
  switch (source.kind) {
    case "snapshot":
      return openSnapshot(source.directory);
    case "fleet":
      return openFleet(source);
    case "live": {
      const files = openFleet(source.fleet);
      const known = files.ok ? files : openFleetAlone(source.fleet, files.error);
      return known.ok ? openLive(source.directory, known.value) : known;
    }
    case "open":
      return ok(source.network);
  }
}

/** Reads collected state, whosever it is. */
export function openSnapshot(directory: string): Result<Network, Failure> {
  const loaded = loadSnapshot(directory);
  if (!loaded.ok) return loaded;
  const { snapshot, issues } = loaded.value;
  const placeOf = placesBelow(directory, null);
  const measured = readMeasured(directory, snapshot);
  return ok({
    snapshot,
    ...(measured.measurement === null ? {} : { measurement: measured.measurement }),
    fleet: null,
    configurations: new Map(),
    tree: null,
    issues: [...issues, ...measured.issues],
    assumptions: [],
    damage: [],
    placeOf,
  });
}

/** Live state needs no files: where nobody said where they lie, and they are not there, the fleet file goes without them. */
function openFleetAlone({ file, tree, nix }: FleetSource, failure: Failure): Result<Network, Failure> {
  const loaded = loadFleet(file);
  if (!loaded.ok || tree !== null || failure.kind !== "usage") return err(failure);
  const { fleet, issues } = loaded.value;
  const hosts = fleet.hosts.map((host) => ({ ...host, configuration: [] }));
  const placeOf = placesInTree(file, null);
  const nothing = { read: () => null, list: () => [] };
  const alone = { fleet: { ...fleet, hosts }, issues: [...issues, say.withoutFiles(failure)] };
  return networkOf(alone, nothing, { nix, placeOf });
}

/** The live state of a fleet whose files are read already; `files.fleet` says what no host knows. */
function openLive(directory: string, files: Network): Result<Network, Failure> {
  const live = openSnapshot(directory);
  return live.ok ? ok(joinLive(live.value, files)) : live;
}

/** Collected state as that of the fleet whose files these are; `state` is what becomes of it, where that is asked. */
export function joinLive(live: Network, files: Network, state: Snapshot = live.snapshot): Network {
  if (files.fleet === null) return live;
  const { configurations, fleet } = files;
  const read = joinState(state, fleet);
  const booted = deriveSeeded(read.snapshot, { configurations, fleet });
  const joined = fillUnread(read, fleet, booted.snapshot);
  const collected = sourcesOf(live);
  return {
    ...files,
    snapshot: joined.snapshot,
    ...(live.measurement === undefined ? {} : { measurement: live.measurement }),
    booted: booted.whole,
    issues: [...live.issues, ...joined.issues, ...files.issues.filter(isOfFiles), ...booted.issues],
    assumptions: fleet.assumptions,
    damage: [],
    placeOf: (source) =>
      collected.has(source) || COLLECTED_RULES.test(source.file)
        ? live.placeOf(source)
        : files.placeOf(source),
  };
}

/** Rules are read when they are asked for, so their places are told by the file. */
const COLLECTED_RULES =
  /^hosts\/[^/]+\/(?:(?:iptables-nft|iptables-legacy|ipset|ipvs|conntrack)\.txt|nft\.json)$/;

/** What files say; what is expected of a boot or of flannel without knowing the hosts is no matter where their state is known. */
function isOfFiles({ code }: Issue): boolean {
  return !/^(?:boot|overlay)[/]/.test(code) && code !== "fleet/no-configuration";
}

/** The places of collected facts: they start from the snapshot directory, those of configuration files from the tree. */
function sourcesOf({ snapshot, issues }: Network): ReadonlySet<Source | null> {
  const hosts = [...snapshot.hosts.values()];
  const facts = hosts.flatMap((host) => [host.links, host.addresses, host.routes, host.unmodelled]);
  return new Set([...facts, issues].flatMap((each) => each.map(({ source }) => source)));
}

function openFleet({ file, tree: reference, nix }: FleetSource): Result<Network, Failure> {
  const loaded = loadFleet(file);
  if (!loaded.ok) return loaded;
  const tree = openTree(file, reference);
  if (!tree.ok) return tree;
  return networkOf(loaded.value, tree.value, { nix, placeOf: placesInTree(file, reference) });
}

/** The network that a fleet has with the configuration of a tree. */
export function networkOf(
  { fleet, issues }: LoadedFleet,
  tree: ConfigurationTree,
  { nix, placeOf }: { readonly nix: NixUse | undefined; readonly placeOf: PlaceSource },
): Result<Network, Failure> {
  const configurations = readConfigurations(fleet, tree, nix);
  if (!configurations.ok) return configurations;
  const derived = deriveSnapshot(fleet, configurations.value);
  const read = [...configurations.value.values()].flatMap((configuration) => configuration.issues);
  return ok({
    ...derived,
    fleet,
    tree,
    issues: [...issues, ...derived.issues],
    damage: read.filter((issue) => issue.severity === "error"),
    placeOf,
  });
}
