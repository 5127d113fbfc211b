import { readdirSync } from "node:fs";
import { basename, join, resolve } from "node:path";
import { maskTree } from "#formats/secrets/index.js";
import type { Repository } from "#hosts/discover/index.js";
import { type ConfigurationTree, cached, err, type Failure, ok, type Result, tryRead } from "#model/index.js";
import { askGit, openFolderTree } from "#workspace/index.js";
import { say } from "./messages.js";

const MOST_FILES = 200_000;
/** No reader takes a longer file. */
const MOST_BYTES = 2 * 1024 * 1024;
/** Other people's code, our own snapshots, and names that a fleet file cannot hold. */
const NOT_SEARCHED =
  /(?:^|\/)(?:\.git|\.direnv|\.terraform|\.cache|\.?venv|node_modules|vendor|ansible_collections|snapshots\/\d{8}T\d{6}Z)\/|[\\\p{Cc}]/u;

/** Lists the files below a directory that git does not ignore. Links to directories are not followed. */
export function openRepository(folder: string, name: string, most = MOST_FILES): Result<Repository, Failure> {
  const opened = openFolderTree(folder, { maxBytes: MOST_BYTES });
  if (!opened.ok) return opened;
  const git = tryRead(() => askGit(folder, ["ls-files", "-z", "--cached", "--others", "--exclude-standard"]));
  const listed =
    git?.isDone && git.output.length > 0 ? git.output.toString("utf8").split("\0") : walk(folder, most);
  return buildRepository(opened.value, listed, { name, most });
}

/** The same for any file tree, such as a commit. */
export function buildRepository(
  files: ConfigurationTree,
  listed: readonly string[],
  { name, most = MOST_FILES }: { readonly name: string; readonly most?: number },
): Result<Repository, Failure> {
  const paths = [...new Set(listed)].filter((path) => path !== "" && !NOT_SEARCHED.test(path));
  if (paths.length > most) return err(say.tooManyFiles(most));
  const masked = maskTree(files);
  const [texts, lists] = [new Map<string, string | null>(), new Map<string, readonly string[]>()];
  const read = (path: string): string | null => tryRead(() => masked.read(path));
  const tree = {
    // Only modules are read again for each host.
    read: (path: string) => (path.endsWith(".nix") ? cached(texts, path, read) : read(path)),
    list: (below: string) => cached(lists, below, () => tryRead(() => masked.list(below)) ?? []),
  };
  const matches = (path: string, sign: RegExp): boolean => sign.test(tryRead(() => files.read(path)) ?? "");
  return ok({ name, paths: paths.filter((path) => !path.endsWith("/")).sort(), tree, matches });
}

/** Files, and directories with a final slash. Stops when there are more than `most`. */
function walk(root: string, most: number): readonly string[] {
  const found = ["./"];
  for (const folder of found) {
    if (found.length > most + 1) break;
    if (!folder.endsWith("/")) continue;
    for (const entry of tryRead(() => readdirSync(join(root, folder), { withFileTypes: true })) ?? []) {
      const path = `${folder}${entry.name}${entry.isDirectory() ? "/" : ""}`;
      if (!NOT_SEARCHED.test(path)) found.push(path);
    }
  }
  return found.map((path) => path.slice("./".length));
}

/** The directory's name, if it is a valid fleet name. */
export function nameOf(folder: string): string {
  const name = basename(resolve(folder))
    .replaceAll(/[^A-Za-z0-9_.-]+/g, "-")
    .replace(/^[^A-Za-z0-9]+/, "");
  return /[A-Za-z]/.test(name) ? name.slice(0, 63) : "home";
}
