import { baseName, filesIn, startOf } from "#formats/reading/index.js";
import { MAX_UNIT_LENGTH, parseUnitFile } from "#formats/systemd/index.js";
import type { ConfigurationTree, Issue } from "#model/index.js";
import { say } from "./messages.js";
import type { NetworkdFile } from "./settings.js";

const SUFFIX = /\.(?:network|netdev|link)$/;

/** The name of networkd's own config file. */
export const DAEMON_FILE = "networkd.conf";

/** The files at a path, sorted by base name; empty if there are none. */
export function findFiles(tree: ConfigurationTree, path: string): readonly string[] {
  if (tree.read(path) !== null) return [path];
  const units = filesIn(tree, path, SUFFIX);
  return units.length === 0 ? [] : [...units, ...findDaemonFile(tree, path.replace(/\/+$/, ""))];
}

/** The file is next to a directory named as on the host, or inside the directory; its drop-ins apply even without it. */
function findDaemonFile(tree: ConfigurationTree, folder: string): readonly string[] {
  const inside = folder === "" || folder === "." ? DAEMON_FILE : `${folder}/${DAEMON_FILE}`;
  const beside = baseName(folder) === "network" ? [folder.replace(/network$/, DAEMON_FILE)] : [];
  return [...beside, inside].filter((file) => tree.read(file) !== null || dropInsOf(tree, file).length > 0);
}

/** Reads files, and appends to each its drop-ins, `X.network.d/*.conf` in the order of their names. */
export function readUnitFiles(
  tree: ConfigurationTree,
  paths: readonly string[],
  listDropIns = (path: string): readonly string[] => dropInsOf(tree, path),
): readonly NetworkdFile[] {
  return paths.map((path) => readFile(tree, path, listDropIns(path)));
}

function readFile(tree: ConfigurationTree, path: string, dropIns: readonly string[]): NetworkdFile {
  const issues: Issue[] = [];
  const units = [path, ...dropIns].map((file) => readUnit(file, tree.read(file) ?? "", issues));
  const unit = {
    sections: units.flatMap(({ sections }) => sections),
    malformed: units.flatMap(({ malformed }) => malformed),
  };
  return { source: startOf(path), name: baseName(path), unit, hasGaps: false, issues };
}

/** The drop-ins of a file, in the order in which they are appended to it. */
export function dropInsOf(tree: ConfigurationTree, path: string): readonly string[] {
  return filesIn(tree, `${path}.d`, /\.conf$/);
}

function readUnit(file: string, text: string, issues: Issue[]): ReturnType<typeof parseUnitFile> {
  if (text.length > MAX_UNIT_LENGTH) {
    issues.push(say.textTooLong(startOf(file), MAX_UNIT_LENGTH));
  }
  return parseUnitFile(text, file);
}
