import { posix } from "node:path";
import {
  addTo,
  attempt,
  cached,
  err,
  type Failure,
  InputError,
  memoized,
  ok,
  type Result,
} from "#model/index.js";
import { isLeftBehind } from "./dangling-link.js";
import { MAX_CONFIGURATION_BYTES } from "./folder-tree.js";
import { readBlobs } from "./git-blobs.js";
import { askGit } from "./git-command.js";
import { say } from "./messages.js";
import { findStoredPath, type StoredTree } from "./stored-path.js";

/** Symbolic links that one path may lead through; Linux, MAXSYMLINKS. */
const MAX_LINKS = 40;

/** One file of a commit. */
interface Entry {
  readonly object: string;
  readonly isLink: boolean;
  readonly bytes: number;
}

/** A commit, prepared for path lookups. */
interface Commit {
  /** `FOLDER@REVISION`, for messages. */
  readonly name: string;
  /** By path from the top of the repository. */
  readonly entries: ReadonlyMap<string, Entry>;
  /** The path of the file tree's root directory; empty or with a trailing slash. */
  readonly prefix: string;
  readonly textOf: (entry: Entry) => string;
}

/**
 * Opens a directory of a repository at a revision: a branch, a tag, a commit, anything that git can name. The working tree is ignored.
 * Links are followed within the commit.
 */
export function openGitTree(folder: string, revision: string): Result<StoredTree, Failure> {
  return attempt(() => {
    const prefix = askGit(folder, ["rev-parse", "--show-prefix"]);
    if (!prefix.isDone) return err(say.noRepository(folder));
    const wanted = `${revision}^{commit}`;
    const named = askGit(folder, ["rev-parse", "--verify", "--quiet", "--end-of-options", wanted]);
    if (!named.isDone) return err(say.noRevision(folder, revision, findFetched(folder, revision)));
    const commit = openCommit(folder, {
      id: named.output.toString("utf8").trim(),
      prefix: prefix.output.toString("utf8").replace(/\n$/, ""),
      name: `${folder}@${revision}`,
    });
    return ok(asTree(commit));
  });
}

function asTree(opened: Commit): StoredTree {
  const listings = new Map<string, readonly string[]>();
  const namesIn = (directory: string): readonly string[] =>
    cached(listings, directory, () => listNames(opened, directory));
  const commit = { ...opened, prefix: findStoredPath(opened.prefix, namesIn) };
  const storedPath = (path: string): string =>
    findStoredPath(path, (directory) => namesIn(commit.prefix + directory));
  return {
    storedPath,
    read: (path) => readPath(commit, storedPath(path)),
    list: (path) => listPaths(commit, storedPath(path), path),
  };
}

function listNames(commit: Commit, directory: string): readonly string[] {
  const paths = listPaths({ ...commit, prefix: "" }, posix.join(directory, "."), ".");
  return [...new Set(paths.flatMap((path) => path.split("/", 1)))];
}

/** `git fetch` brings a branch only under the name of its remote. */
function findFetched(folder: string, branch: string): string | null {
  const listed = askGit(folder, ["for-each-ref", "--format=%(refname:short)", "refs/remotes"]);
  const names = listed.output.toString("utf8").split("\n");
  return names.find((name) => name !== "" && name.slice(name.indexOf("/") + 1) === branch) ?? null;
}

function openCommit(
  folder: string,
  { id, prefix, name }: { readonly id: string; readonly prefix: string; readonly name: string },
): Commit {
  const listed = askGit(folder, ["ls-tree", "-r", "-l", "-z", "--full-tree", id]);
  if (!listed.isDone) throw new InputError(say.gitFailed(folder, listed.complaint));
  const entries = parseEntries(listed.output.toString("utf8"));
  const blobs = readBlobs(
    folder,
    [...entries].flatMap(([path, entry]) => (path.startsWith(prefix) ? [entry] : [])),
  );
  return { name, entries, prefix, textOf: (entry) => blobs(entry.object) };
}

/** `MODE TYPE OBJECT SIZE<tab>PATH<nul>` for each file; git-ls-tree(1). Submodules have no files here. */
function parseEntries(output: string): ReadonlyMap<string, Entry> {
  const entries = new Map<string, Entry>();
  for (const record of output.split("\0")) {
    const match = /^(\d+) blob ([0-9a-f]+) +(\d+)\t(.+)$/s.exec(record);
    if (match === null) continue;
    const [, mode = "", object = "", bytes = "0", path = ""] = match;
    entries.set(path, { object, isLink: mode === "120000", bytes: Number(bytes) });
  }
  return entries;
}

function readPath(commit: Commit, path: string): string | null {
  const resolved = resolveLinks(commit, posix.join(commit.prefix, path));
  if (resolved === "/dev/null") return "";
  const entry = commit.entries.get(resolved);
  if (entry === undefined) {
    refuseDanglingLink(commit, posix.join(commit.prefix, path));
    return null;
  }
  if (entry.bytes > MAX_CONFIGURATION_BYTES)
    throw new InputError(say.tooLarge(`${commit.name}:${path}`, entry.bytes, MAX_CONFIGURATION_BYTES));
  return commit.textOf(entry);
}

/** Throws if a path is missing because a link along it points to nothing in the commit. */
function refuseDanglingLink(commit: Commit, path: string): void {
  for (let part = path; part !== posix.dirname(part); part = posix.dirname(part)) {
    const entry = commit.entries.get(part);
    if (entry !== undefined && isDangling(commit, part))
      throw new InputError(say.linkOutOfCommit(`${commit.name}:${part}`, commit.textOf(entry)));
  }
}

function isDangling(commit: Commit, path: string): boolean {
  if (commit.entries.get(path)?.isLink !== true) return false;
  const target = resolveLinks(commit, path).replace(/\/+$/, "");
  if (target === "/dev/null" || target === "." || commit.entries.has(target)) return false;
  return !filesByFolder(commit.entries).has(`${target}/`);
}

/** The files below each directory, which is empty or ends in a slash. Readers list some twenty directories for each host. */
const filesByFolder = memoized((entries: Commit["entries"]): ReadonlyMap<string, readonly string[]> => {
  const folders = new Map([["", [...entries.keys()]]]);
  for (const file of entries.keys())
    for (const { index } of file.matchAll(/\//g)) addTo(folders, file.slice(0, index + 1), file);
  return folders;
});

function listPaths(commit: Commit, path: string, typed: string): readonly string[] {
  const folder = resolveLinks(commit, posix.join(commit.prefix, path));
  const below = folder === "" || folder === "." ? "" : `${folder.replace(/\/+$/, "")}/`;
  const shown = posix.normalize(typed).replace(/\/+$/, "");
  return (filesByFolder(commit.entries).get(below) ?? [])
    .filter((file) => !(isLeftBehind(file) && isDangling(commit, file)))
    .map((file) => (shown === "." ? file.slice(below.length) : `${shown}/${file.slice(below.length)}`))
    .sort((a, b) => (a < b ? -1 : 1));
}

/** The path with links resolved; a link out of the repository resolves to its target, which is not a file in the commit. */
function resolveLinks(commit: Commit, path: string): string {
  let rest = posix.normalize(path);
  for (let count = 0; count <= MAX_LINKS; count++) {
    const next = firstLink(commit, rest);
    if (next === null) return rest;
    rest = next;
  }
  throw new InputError(say.linkLoop(`${commit.name}:${path}`));
}

/** The path with its first link replaced by what it leads to, or null where it has none. */
function firstLink(commit: Commit, path: string): string | null {
  for (let end = path.indexOf("/"); ; end = path.indexOf("/", end + 1)) {
    const part = end < 0 ? path : path.slice(0, end);
    const entry = commit.entries.get(part);
    if (entry?.isLink === true) {
      const target = commit.textOf(entry);
      const rest = end < 0 ? "" : path.slice(end + 1);
      return target.startsWith("/")
        ? posix.join(target, rest)
        : posix.join(posix.dirname(part), target, rest);
    }
    if (end < 0) return null;
  }
}
