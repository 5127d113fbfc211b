import { randomBytes } from "node:crypto";
import {
  closeSync,
  fsyncSync,
  linkSync,
  mkdirSync,
  openSync,
  renameSync,
  rmSync,
  statSync,
  writeFileSync,
} from "node:fs";
import { open } from "node:fs/promises";
import { basename, dirname, join, resolve } from "node:path";
import pLimit from "p-limit";
import { accessOfCopy, grantAccess } from "./access.js";
import { resolveInside } from "./resolve-inside.js";

/** Where a file may go, and who may read it if it is new. An existing file keeps its mode and owner. */
export interface FilePlace {
  /** No link may lead out of this directory, and missing directories are created. Default: the file's own, which must exist. */
  readonly tree?: string;
  readonly isPrivate?: boolean;
  /** The file whose permissions it gets. */
  readonly copyOf?: string;
  /** Fails with `EEXIST` instead of replacing a file. */
  readonly mustBeNew?: boolean;
  /** It need not survive a crash, and is not synced. */
  readonly isScratch?: boolean;
}

/** A file that is being written under another name. */
interface PendingFile {
  readonly add: (content: string | Uint8Array) => void;
  /** Gives it its real name, in one step. */
  readonly finish: () => void;
  /** Must be called once. Removes an unfinished file. */
  readonly close: () => void;
}

/** Writes a file atomically. */
export function writeFile(path: string, content: string | Uint8Array, place: FilePlace = {}): void {
  const file = beginFile(path, place);
  try {
    file.add(content);
    file.finish();
  } finally {
    file.close();
  }
}

/** The same in steps, for content that comes in pieces. */
export function beginFile(path: string, place: FilePlace = {}): PendingFile {
  const { tree, copyOf } = place;
  const target = resolveInside(tree ?? dirname(path), path);
  if (tree !== undefined) makeFolders(dirname(target));
  const old = statSync(target, { throwIfNoEntry: false });
  const access = old ?? (copyOf === undefined ? null : accessOfCopy(copyOf, target));
  const pending = join(dirname(target), `.${randomBytes(8).toString("hex")}.part`);
  const file = openSync(pending, "wx", place.isPrivate || access !== null ? 0o600 : 0o666);
  return {
    add: (content) => writeFileSync(file, content),
    finish: () => {
      if (access !== null) grantAccess(file, access);
      if (!place.isScratch) fsyncSync(file);
      // Unlike rename(2), link(2) fails if the name is taken.
      if (place.mustBeNew) linkSync(pending, target);
      else renameSync(pending, target);
    },
    close: () => {
      closeSync(file);
      rmSync(pending, { force: true });
    },
  };
}

/** Each holds a descriptor. */
const SYNCS_AT_ONCE = 16;

/** Syncs files that were written as scratch. A file system commits syncs that wait together in one go. */
export async function syncFiles(paths: readonly string[]): Promise<void> {
  await pLimit(SYNCS_AT_ONCE).map(paths, async (path) => {
    await using file = await open(path);
    await file.sync();
  });
}

/** Removes a file of a tree, if it exists. Of a link, only the link goes. */
export function removeFile(path: string, tree: string): void {
  rmSync(join(resolveInside(tree, dirname(resolve(path))), basename(path)), { force: true });
}

/** One by one: `recursive` retries for ever if the kernel returns ENOENT below an existing directory, as in /proc. */
function makeFolders(path: string): void {
  if (statSync(path, { throwIfNoEntry: false }) !== undefined) return;
  makeFolders(dirname(path));
  mkdirSync(path);
}
