import { basename, posix } from "node:path";
import { isMeantAsChange, parseChange } from "#formats/change/index.js";
import {
  attempt,
  type ConfigurationTree,
  type Failure,
  need,
  ok,
  type Result,
  tryRead,
} from "#model/index.js";
import { FLEET_FILE } from "./find-working-state.js";
import { isFolderTree } from "./folder-tree.js";
import { askGit } from "./git-command.js";
import { openTree } from "./tree-reference.js";

/** A change file in a config directory or a commit. */
export interface FoundChangeFile {
  /** Relative to that directory. */
  readonly path: string;
  readonly text: string;
}

/** Packages, and the state of hosts in snapshots. */
const NOT_SEARCHED = /(?:^|\/)(?:node_modules|snapshots\/\d{8}T\d{6}Z[^/]*)\//;

/**
 * The change files that are new or edited at the target, or that copy a file which is, sorted by path. Those that were only moved, that
 * git ignores, or that lie below another fleet's file are left out.
 */
export function findChangeFiles(
  fleetFile: string,
  from: string | null,
  to: string | null,
): Result<readonly FoundChangeFile[], Failure> {
  return attempt(() => {
    const [start, target] = [need(openTree(fleetFile, from)), need(openTree(fleetFile, to))];
    const paths = listOwnFiles(target, basename(fleetFile));
    const found = paths.flatMap((path) => {
      const text = textOf(target, path);
      return text !== null && isMeantAsChange(text, path) ? { path, text } : [];
    });
    if (found.length === 0) return ok([]);
    const kept = new Set(paths);
    const removed = start.list(".").filter((path) => !kept.has(path) && textOf(target, path) === null);
    const differs = (path: string): boolean => textOf(start, path) !== textOf(target, path);
    const isMoved = ({ path, text }: FoundChangeFile): boolean =>
      textOf(start, path) === null && removed.some((old) => textOf(start, old) === text);
    return ok(found.filter((file) => !isMoved(file) && [file.path, ...listSources(file)].some(differs)));
  });
}

function listOwnFiles(tree: ConfigurationTree, fleetName: string): readonly string[] {
  const paths = listUnignored(tree).filter((path) => !NOT_SEARCHED.test(path));
  const others = paths
    .filter((path) => path.includes("/") && [fleetName, FLEET_FILE].includes(posix.basename(path)))
    .map((path) => `${posix.dirname(path)}/`);
  return paths.filter((path) => !others.some((folder) => path.startsWith(folder))).sort();
}

/** A directory that git ignores as a whole, or that is in no repository, counts with all its files. */
function listUnignored(tree: ConfigurationTree): readonly string[] {
  const words = ["ls-files", "-z", "--cached", "--others", "--exclude-standard"];
  const git = isFolderTree(tree) ? tryRead(() => askGit(tree.root, words)) : null;
  if (!git?.isDone || git.output.length === 0) return tree.list(".");
  return [...new Set(git.output.toString("utf8").split("\0"))].filter((path) => path !== "");
}

function listSources({ path, text }: FoundChangeFile): readonly string[] {
  const change = parseChange(text, path);
  return (change.ok ? change.value.entries : [])
    .flatMap((entry) => (entry.kind === "work" ? entry.files : []))
    .flatMap(({ from }) =>
      from === null || posix.isAbsolute(from) ? [] : posix.join(posix.dirname(path), from),
    );
}

/** A file that is too large or cannot be read is no change file. */
function textOf(tree: ConfigurationTree, path: string): string | null {
  return tryRead(() => tree.read(path));
}
