import { join } from "node:path";
import { parseChange } from "#formats/change/index.js";
import { attempt, hostEntries, ok } from "#model/index.js";
import { findOpenedFiles } from "#simulate/boot/index.js";
import { isFolderTree, openFolderTree, readNamedFile } from "./folder-tree.js";
import { loadFleet } from "./load-fleet.js";
import { loadPlan } from "./load-plan.js";
import { locateEnds } from "./locate-ends.js";
import { ARP_FILE } from "./read-arp-answers.js";
import { MEASURED_FILE } from "./read-measured.js";
import { placeOfSource } from "./read-sources.js";
import { openTree, placeOfTree } from "./tree-reference.js";

// Input that cannot be read lists nothing here. The command reports it when it needs it.

/** The paths of the config files that a fleet's hosts read from a directory, with the files that these include. */
export function listConfigFiles(fleetFile: string, reference: string | null): readonly string[] {
  const loaded = loadFleet(fleetFile);
  const opened = openTree(fleetFile, reference);
  if (!loaded.ok || !opened.ok || !isFolderTree(opened.value)) return [];
  const tree = opened.value;
  return loaded.value.fleet.hosts.flatMap(hostEntries).flatMap((entry) => {
    const read = attempt(() => ok(findOpenedFiles(tree, entry).paths));
    return [entry.path, ...(read.ok ? read.value : [])].map((path) => join(tree.root, tree.storedPath(path)));
  });
}

/** The paths of the files that a change file copies. */
export function listSourceFiles(changeFile: string): readonly string[] {
  const text = readNamedFile(changeFile, "change file");
  const change = text.ok ? parseChange(text.value, changeFile) : text;
  if (!change.ok) return [];
  return change.value.entries
    .flatMap((entry) => (entry.kind === "work" ? entry.files : []))
    .flatMap(({ from }) => (from === null ? [] : placeOfSource(changeFile, from)));
}

/** The paths of a snapshot's own files. Reports and fixes may be kept beside them. */
export function listSnapshotFiles(directory: string): readonly string[] {
  const tree = openFolderTree(directory);
  const ofHosts = tree.ok ? attempt(() => ok(tree.value.list("hosts"))) : tree;
  const shared = ["wiring.json", "found.json", ARP_FILE, MEASURED_FILE];
  return [...shared, ...(ofHosts.ok ? ofHosts.value : [])].map((path) => join(directory, path));
}

/** The path of a saved plan's target, which is read with the plan; null if the file is no plan. */
export function findChangeOfPlan(planFile: string, fleetFile: string): string | null {
  const read = loadPlan(planFile);
  return read.ok ? placeOfTree(fleetFile, locateEnds(read.value.plan, fleetFile).to) : null;
}
