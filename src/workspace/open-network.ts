import {
  err,
  type Failure,
  type FileTexts,
  ok,
  overlayTree,
  type Result,
  type Snapshot,
} from "#model/index.js";
import { joinLive, type LoadedFleet, type Network, networkOf, wholeNetwork } from "#simulate/boot/index.js";
import { findUnsynced } from "./applied-files.js";
import { readingOnce } from "./folder-tree.js";
import { withHeldFiles } from "./held-files.js";
import { loadFleet, loadFleetOfTree } from "./load-fleet.js";
import { loadSnapshot } from "./load-snapshot.js";
import { say } from "./messages.js";
import { nameTrees } from "./name-trees.js";
import { readMeasured } from "./read-measured.js";
import { buildFileReader, type NixUse } from "./read-nixos-file.js";
import { placesBelow, placesInTree } from "./source-places.js";
import { withStatePorts } from "./state-ports.js";
import { openTree } from "./tree-reference.js";

/** Where the operator says that the network is described. */
export type NetworkSource =
  | { readonly kind: "snapshot"; readonly directory: string }
  | FleetSource
  | LiveSource
  /** One that is open already. */
  | { readonly kind: "open"; readonly network: Network };

/** A fleet file and the configuration that it names. */
export interface FleetSource {
  readonly kind: "fleet";
  readonly file: string;
  /** A directory, `git:REVISION`, or null or missing for the fleet file's directory. */
  readonly tree?: string | null;
  /** Reads the file tree's own copy of the fleet file, under this name at its root. */
  readonly isInTree?: boolean;
  /** Whether an installed `nix-instantiate` may be used; by default it is. */
  readonly nix?: NixUse;
  /** The live state: its ports determine which link a file means by a MAC address or a pattern. */
  readonly state?: Snapshot;
  /** @internal A snapshot directory. Where it knows that a host has another version of a file, that version is read. */
  readonly held?: string | undefined;
  /** @internal */
  readonly standIn?: StandIn | undefined;
}

/** What is read in place of the files on disk. */
export interface StandIn {
  readonly loaded: LoadedFleet;
  /** Edits of the config files that are not written. */
  readonly texts?: FileTexts;
}

/** Live state and the fleet that it belongs to. */
export interface LiveSource {
  readonly kind: "live";
  /** A snapshot directory. */
  readonly directory: string;
  readonly fleet: FleetSource;
}

/** Like `openNetwork`, for commands whose result would mislead if part of the input were missing: damaged input is a failure. */
export function openWholeNetwork(source: NetworkSource): Result<Network, Failure> {
  return wholeNetwork(openNetwork(source));
}

/** Reads a snapshot directory, derives what a cold boot of the fleet's configuration gives, or joins the two. */
export function openNetwork(source: NetworkSource): Result<Network, Failure> {
  switch (source.kind) {
    case "snapshot":
      return openSnapshot(source.directory);
    case "fleet":
      return openFleet(source);
    case "live":
      return openLive(source);
    case "open":
      return ok(source.network);
  }
}

/** Reads collected state, whichever fleet it belongs to. */
export function openSnapshot(directory: string): Result<Network, Failure> {
  const loaded = loadSnapshot(directory);
  if (!loaded.ok) return loaded;
  const { snapshot, issues } = loaded.value;
  const placeOf = placesBelow(directory, null);
  const measured = readMeasured(directory, snapshot);
  return ok({
    snapshot,
    directory,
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

/** Live state needs no files: if their location was not given and they are not found, the fleet file is used without them. */
function openFleetAlone({ file, tree = null, nix }: FleetSource, failure: Failure): Result<Network, Failure> {
  const loaded = loadFleet(file);
  if (!loaded.ok || tree !== null || failure.kind !== "usage") return err(failure);
  const { fleet, issues } = loaded.value;
  const hosts = fleet.hosts.map((host) => ({ ...host, configuration: [] }));
  const placeOf = placesInTree(file, null);
  const nothing = { read: () => null, list: () => [] };
  const alone = { fleet: { ...fleet, hosts }, issues: [...issues, say.withoutFiles(failure)] };
  return networkOf(alone, nothing, { read: buildFileReader(nix), placeOf });
}

/** The live state with its fleet's files, which supply facts that no host knows. Files that are behind a run are read as the hosts have them. */
function openLive({ directory, fleet }: LiveSource): Result<Network, Failure> {
  const live = openSnapshot(directory);
  const unsynced = (fleet.tree ?? null) === null ? findUnsynced(directory, fleet.file) : [];
  const onHosts = new Map(unsynced.map(({ path, text }) => [path, text]));
  const files = openFleet(live.ok ? { ...fleet, state: live.value.snapshot } : fleet, onHosts);
  const known = files.ok ? files : openFleetAlone(fleet, files.error);
  if (!known.ok) return known;
  return live.ok ? ok(joinLive(live.value, known.value)) : live;
}

function loadFleetOf({ file, tree = null, isInTree, standIn }: FleetSource): Result<LoadedFleet, Failure> {
  if (standIn !== undefined) return ok(standIn.loaded);
  return isInTree === true ? loadFleetOfTree(file, tree) : loadFleet(file);
}

function openFleet(
  source: FleetSource,
  texts: FileTexts = source.standIn?.texts ?? new Map(),
): Result<Network, Failure> {
  const { file, tree: reference = null, nix, state, held } = source;
  const loaded = loadFleetOf(source);
  if (!loaded.ok) return loaded;
  const opened = openTree(file, reference);
  if (!opened.ok) return opened;
  const start = withHeldFiles({
    fleetFile: file,
    fleet: loaded.value.fleet,
    tree: opened.value,
    snapshot: held,
  });
  if (!start.ok) return start;
  const { fleet, tree } = start.value;
  const files = texts.size === 0 ? tree : overlayTree(tree, texts);
  const network = networkOf(withStatePorts({ ...loaded.value, fleet }, state), readingOnce(files), {
    read: buildFileReader(nix),
    placeOf: placesInTree(file, reference),
  });
  return network.ok ? network : err(nameTrees(network.error, source, fleet));
}
