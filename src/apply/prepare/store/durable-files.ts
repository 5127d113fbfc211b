import { closeSync, existsSync, fsyncSync, mkdirSync, openSync, statSync } from "node:fs";
import { dirname } from "node:path";
import { writeFile } from "#disk/index.js";

/** For root only: configuration files contain secrets. */
const FOLDER_MODE = 0o700;
const FILE_MODE = 0o600;

/** Creates a directory and its parents, and syncs them to disk. */
export function makeFolder(path: string): void {
  // One by one: Node's `recursive` retries for ever if the kernel returns ENOENT below an existing directory, as in /proc.
  if (existsSync(path) && statSync(path).isDirectory()) return;
  if (dirname(path) !== path) makeFolder(dirname(path));
  try {
    mkdirSync(path, { mode: FOLDER_MODE });
  } catch (error) {
    // Another process may have made it meanwhile.
    if (isCode(error, "EEXIST") && statSync(path).isDirectory()) return;
    throw error;
  }
  syncFolder(dirname(path));
}

/** Syncs a directory's entries to disk; syncing a file does not (fsync(2)). */
export function syncFolder(path: string): void {
  withFile(path, "r", fsyncSync);
}

/** Opens a file for the time of `use`; one that is created is private. */
export function withFile<T>(path: string, flags: string, use: (file: number) => T): T {
  const file = openSync(path, flags, FILE_MODE);
  try {
    return use(file);
  } finally {
    closeSync(file);
  }
}

/** Writes a file atomically, replacing any existing one, and syncs it to disk. */
export function replaceFile(path: string, text: string): void {
  writeFile(path, text, { isPrivate: true });
  syncFolder(dirname(path));
}

/** Creates a file atomically; returns false if it exists, and leaves it unchanged. */
export function createFile(path: string, text: string): boolean {
  try {
    writeFile(path, text, { isPrivate: true, mustBeNew: true });
    syncFolder(dirname(path));
    return true;
  } catch (error) {
    if (isCode(error, "EEXIST")) return false;
    throw error;
  }
}

/** The result of `use`; null if its file or directory does not exist. */
export function unlessMissing<T>(use: () => T): T | null {
  try {
    return use();
  } catch (error) {
    if (isCode(error, "ENOENT")) return null;
    throw error;
  }
}

/** Whether an error is one of the system with this code, such as `ENOENT`. */
export function isCode(error: unknown, code: string): boolean {
  return error instanceof Error && "code" in error && error.code === code;
}
