import { type EditedFleet, editFleet } from "#edit/change-file/index.js";
import { parseChange } from "#formats/change/index.js";
import { CONFIG_FORMATS } from "#formats/index.js";
import {
  attempt,
  err,
  type Failure,
  failureOfIssues,
  ok,
  overlayTree,
  type Result,
  type Snapshot,
} from "#model/index.js";
import { readCopiedFiles } from "./copied-files.js";
import { readingOnce, readNamedFile } from "./folder-tree.js";
import { withHeldFiles } from "./held-files.js";
import { findLeftOut } from "./leave-out.js";
import { readListedNodes } from "./listed-nodes.js";
import { loadFleet } from "./load-fleet.js";
import { openManifestFiles } from "./manifest-files.js";
import { nameTrees } from "./name-trees.js";
import { withBalancers } from "./open-balancers.js";
import type { FleetSource } from "./open-network.js";
import { buildFileReader } from "./read-nixos-file.js";
import { readSources } from "./read-sources.js";
import { placesInTree } from "./source-places.js";
import { withStatePorts } from "./state-ports.js";
import type { StoredTree } from "./stored-path.js";
import { openTree } from "./tree-reference.js";

/** What to edit: the configuration of a fleet, and the file that says how. */
export interface EditRequest {
  readonly from: FleetSource;
  /** The path of the change file. */
  readonly change: string;
  /** Its text, where it is not on disk. */
  readonly text?: string;
  /** The live state, for values that the files leave open, such as the network of a DHCP link. */
  readonly live?: Snapshot;
  /** The directory of that state, for what the cluster has reported. */
  readonly directory?: string | undefined;
  /** Only the firewall rule edits that can be loaded before the change. */
  readonly isRulesOnly?: boolean;
  /** A plan judges the edits, so harmful ones are made too. */
  readonly isPlanned?: boolean | undefined;
  /** Hosts that keep their files, whatever the change asks of them. */
  readonly leaveOut?: readonly string[] | undefined;
}

/** Reads a change file and finds the edits of the configuration that it needs; nothing is written. */
export function edit(request: EditRequest): Result<EditedFleet, Failure> {
  const edited = openEdits(request);
  if (!edited.ok) return edited;
  const { storedPath, ...result } = edited.value;
  return ok({
    ...result,
    files: result.files.map((file) => ({ ...file, path: storedPath(file.path) })),
    tree: new Map([...result.tree].map(([path, text]) => [storedPath(path), text])),
  });
}

/** As `edit`, but paths are spelt as in the fleet file and in plans, not as they are stored. */
export function openEdits(
  request: EditRequest,
): Result<EditedFleet & Pick<StoredTree, "storedPath">, Failure> {
  const { from, change, live, directory, isRulesOnly = false } = request;
  const text = request.text === undefined ? readNamedFile(change, "change file") : ok(request.text);
  if (!text.ok) return text;
  const parsed = parseChange(text.value, change);
  if (!parsed.ok) return err(failureOfIssues(parsed.error, ""));
  const sources = readSources(parsed.value, from.file);
  if (!sources.ok) return sources;
  const loaded = from.standIn === undefined ? loadFleet(from.file) : ok(from.standIn.loaded);
  if (!loaded.ok) return loaded;
  const leftOut = findLeftOut(loaded.value.fleet, request.leaveOut ?? []);
  if (!leftOut.ok) return leftOut;
  const tree = openTree(from.file, from.tree);
  if (!tree.ok) return tree;
  const { fleet } = loaded.value;
  const start = withHeldFiles({
    fleetFile: from.file,
    fleet,
    tree: tree.value,
    snapshot: from.held,
    isEdited: true,
  });
  if (!start.ok) return start;
  const files = from.standIn?.texts ? overlayTree(start.value.tree, from.standIn.texts) : start.value.tree;
  const placeInTree = placesInTree(from.file, from.tree);
  const edited = attempt(() =>
    editFleet({
      isRulesOnly,
      isPlanned: request.isPlanned === true,
      change: parsed.value,
      sources: sources.value,
      read: buildFileReader(from.nix),
      formats: CONFIG_FORMATS,
      placeOf: (source) => (source.file === change ? source : placeInTree(source)),
      loaded: withStatePorts({ ...loaded.value, fleet: start.value.fleet }, live ?? from.state),
      tree: readingOnce(files),
      readManifests: () => openManifestFiles(files, loaded.value.fleet).texts,
      readBalancers: (network) =>
        directory === undefined ? undefined : withBalancers({ ...network, directory }).balancers,
      live,
      ...(directory !== undefined && {
        copied: readCopiedFiles(directory),
        nodes: readListedNodes(directory, loaded.value.fleet),
      }),
      leftOut: leftOut.value,
    }),
  );
  return edited.ok
    ? ok({ ...edited.value, storedPath: tree.value.storedPath })
    : err(nameTrees(edited.error, from, loaded.value.fleet));
}
