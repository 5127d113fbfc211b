import {
  type Dirent,
  existsSync,
  readdirSync,
  readFileSync,
  realpathSync,
  type Stats,
  statSync,
} from "node:fs";
import { join, posix } from "node:path";
import {
  type ConfigurationTree,
  cached,
  err,
  errorCode,
  type Failure,
  InputError,
  need,
  ok,
  type Result,
  tryRead,
} from "#model/index.js";
import { findDanglingLink, isLeftBehind } from "./dangling-link.js";
import { decodeHostFile, decodeText } from "./decode-text.js";
import { SNAPSHOTS_FOLDER } from "./find-working-state.js";
import { type ExpectedFile, say } from "./messages.js";
import { parseSnapshotTime } from "./snapshot-time.js";
import { pathOnDisk, type StoredTree } from "./stored-path.js";

/** More than any configuration file of a host. */
export const MAX_CONFIGURATION_BYTES = 16 * 1024 * 1024;
/** Enough for a snapshot file of a very large host; anything longer would only fill memory. */
export const MAX_SNAPSHOT_BYTES = 256 * 1024 * 1024;
/** The maximum number of files under one directory of a file tree. */
const MAX_FILES = 200_000;

/** Options for opening a directory. */
export interface FolderTreeOptions {
  readonly wanted?: ExpectedFile;
  /** Bytes that one file may have. */
  readonly maxBytes?: number;
  /** Whether `read` rejects a directory in place of a file; otherwise it returns null, as some config formats accept either. */
  readonly refusesFolders?: boolean;
  /** Whether UTF-16 is accepted as text: true for files saved on this machine, false for files that go to a host. */
  readonly takesUtf16?: boolean;
}

/** A file tree backed by a local directory. */
export interface FolderTree extends StoredTree {
  readonly root: string;
}

/** Whether a file tree is a local directory. */
export function isFolderTree(tree: ConfigurationTree): tree is FolderTree {
  return "root" in tree;
}

interface Folder extends FolderTreeOptions {
  readonly root: string;
}

/**
 * Opens a directory for the pure readers. Files are read on demand, links are followed, and a link to /dev/null (a masked systemd file)
 * reads as empty.
 * An existing file that cannot be read throws an `InputError`, which `attempt` turns into its failure.
 */
export function openFolderTree(path: string, options: FolderTreeOptions = {}): Result<FolderTree, Failure> {
  const wanted = options.wanted ?? "config directory";
  try {
    const stats = statSync(path);
    if (!stats.isDirectory()) return err(say.wrongKind(wanted, path, describeKind(stats)));
    readdirSync(path);
  } catch (error) {
    return err(whyNotOpened(error, wanted, path));
  }
  const folder = { ...options, root: path };
  return ok({
    root: path,
    read: (file) => readBelow(folder, pathOnDisk(file, path)),
    storedPath: (file) => pathOnDisk(file, path),
    list: (below) => listAsTyped(folder, posix.normalize(below)),
  });
}

/** Wraps a file tree so that each file and directory is read only once, for a task that reads them many times. */
export function readingOnce<Tree extends ConfigurationTree>(tree: Tree): Tree {
  const texts = new Map<string, string | null>();
  const lists = new Map<string, readonly string[]>();
  return {
    ...tree,
    read: (path: string) => cached(texts, path, tree.read),
    list: (folder: string) => cached(lists, folder, tree.list),
  };
}

/** The text of one file that the operator named, from UTF-8 or UTF-16; a byte-order mark stays. */
export function readNamedFile(
  path: string,
  wanted: ExpectedFile,
  maxBytes = MAX_CONFIGURATION_BYTES,
): Result<string, Failure> {
  const bytes = readNamedBytes(path, wanted, maxBytes);
  return bytes.ok ? decodeText(bytes.value, path) : bytes;
}

/** The same, as raw bytes. */
export function readNamedBytes(
  path: string,
  wanted: ExpectedFile,
  maxBytes: number,
): Result<Buffer, Failure> {
  try {
    const stats = statSync(path);
    if (!stats.isFile()) return err(say.wrongKind(wanted, path, describeKind(stats)));
    if (stats.size > maxBytes) return err(say.tooLarge(path, stats.size, maxBytes));
    return ok(readFileSync(path));
  } catch (error) {
    return err(whyNotOpened(error, wanted, path));
  }
}

function whyNotOpened(error: unknown, wanted: ExpectedFile, path: string): Failure {
  if (!isMissing(error)) return broken(error, path);
  const stored = pathOnDisk(path);
  if (stored !== path && existsSync(stored)) return say.otherSpelling(wanted, path, stored);
  return findDanglingLink("", path) ?? say.missing(wanted, path);
}

function readBelow(folder: Folder, file: string): string | null {
  const path = join(folder.root, file);
  return unlessMissing(path, () => {
    const stats = statSync(path, { throwIfNoEntry: false });
    if (stats === undefined) return readMissing(folder, file);
    if (stats.isFile()) return readWhole(path, stats.size, folder);
    if (stats.isDirectory() && !folder.refusesFolders) return null;
    if (realpathSync(path) === "/dev/null") return "";
    throw new InputError(say.notAFile(path, describeKind(stats)));
  });
}

/** What `read` gives; null if the path is missing. Any other error becomes an `InputError`. */
function unlessMissing<T>(path: string, read: () => T): T | null {
  try {
    return read();
  } catch (error) {
    if (isMissing(error)) return null;
    throw error instanceof InputError ? error : new InputError(broken(error, path), error);
  }
}

function readMissing({ root }: Folder, file: string): null {
  const dangling = findDanglingLink(root, file);
  if (dangling !== null) throw new InputError(dangling);
  return null;
}

function readWhole(path: string, size: number, folder: Folder): string {
  const maxBytes = folder.maxBytes ?? MAX_CONFIGURATION_BYTES;
  if (size > maxBytes) throw new InputError(say.tooLarge(path, size, maxBytes));
  const bytes = readFileSync(path);
  return folder.takesUtf16 === true ? need(decodeText(bytes, path)) : decodeHostFile(bytes);
}

/** Readers expect each listed path to start with the directory as they spelt it. */
function listAsTyped(folder: Folder, below: string): readonly string[] {
  const stored = pathOnDisk(below, folder.root);
  const paths = listBelow(folder, stored);
  return stored === below ? paths : paths.map((path) => below + path.slice(stored.length));
}

function listBelow({ root }: Folder, below: string): readonly string[] {
  const found: string[] = [];
  const open = [{ path: below, above: new Set<string>() }];
  for (let folder = open.pop(); folder !== undefined; folder = open.pop()) {
    const real = realFolder(join(root, folder.path));
    if (real === null || folder.above.has(real)) continue;
    const above = new Set([...folder.above, real]);
    for (const entry of entriesOf(join(root, folder.path))) {
      const path = posix.join(folder.path, entry.name);
      if (!isFolder(entry, join(root, path))) found.push(path);
      else if (!isOfTools(entry) && !isSnapshot(folder.path, entry)) open.push({ path, above });
    }
    if (found.length + open.length > MAX_FILES)
      throw new InputError(say.tooMany(join(root, below), MAX_FILES));
  }
  return found
    .filter((path) => !isLeftBehind(path) || existsSync(join(root, path)))
    .sort((a, b) => (a < b ? -1 : 1));
}

/** The git history, and links into the Nix store left by direnv and builds, which lead to an entire system. */
function isOfTools(entry: Dirent): boolean {
  return (
    /^\.(?:git|direnv)$/.test(entry.name) || (entry.isSymbolicLink() && /^result(?:-|$)/.test(entry.name))
  );
}

/** Each reading of the hosts leaves one, with twenty files for each host. They would soon be most of a listing, and then too many for it. */
function isSnapshot(parent: string, { name }: Dirent): boolean {
  return posix.basename(parent) === SNAPSHOTS_FOLDER && parseSnapshotTime(name.replace(/-lab$/, "")) !== null;
}

function realFolder(path: string): string | null {
  // Most directories that readers ask for do not exist, and an exception costs ten times as much as a check.
  return unlessMissing(path, () => (statSync(path, { throwIfNoEntry: false }) ? realpathSync(path) : null));
}

function entriesOf(path: string): readonly Dirent[] {
  return unlessMissing(path, () => readdirSync(path, { withFileTypes: true })) ?? [];
}

function isFolder(entry: Dirent, path: string): boolean {
  if (!entry.isSymbolicLink()) return entry.isDirectory();
  // A dangling link stays in the list: reading it reports the problem.
  return tryRead(() => statSync(path).isDirectory()) ?? false;
}

function describeKind(stats: Stats): string {
  if (stats.isDirectory()) return "a directory";
  if (stats.isFile()) return "a file";
  if (stats.isFIFO()) return "a pipe";
  if (stats.isSocket()) return "a socket";
  return "a device";
}

function isMissing(error: unknown): boolean {
  return errorCode(error) === "ENOENT" || errorCode(error) === "ENOTDIR";
}

/** Converts a system error for a path into a failure. */
export function broken(error: unknown, path: string): Failure {
  const code = errorCode(error) ?? "";
  if (code === "ELOOP") return say.linkLoop(path);
  if (code === "EACCES" || code === "EPERM") return say.unreadable(path, "permission denied");
  if (code === "ENAMETOOLONG" || code === "ERR_INVALID_ARG_VALUE")
    return say.unreadable(path, "invalid file name");
  return say.unreadable(path, error instanceof Error ? `system error \`${code}\`` : "unknown error");
}
