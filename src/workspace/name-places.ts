import { existsSync, realpathSync } from "node:fs";
import { dirname, relative, resolve } from "node:path";
import { tryRead } from "#model/index.js";
import { findCommit, placeOfTree } from "./tree-reference.js";

/** Digits of a commit in the name of a tree; the plan file has all of them beside it. */
const COMMIT_DIGITS = 12;

/** A tree or a change file by a name that is the same in every checkout, and the commit where it is a revision. */
export function nameTree(
  fleetFile: string,
  reference: string | null,
): { readonly name: string; readonly commit: string | null } {
  if (reference === null) return { name: ".", commit: null };
  const commit = findCommit(fleetFile, reference);
  if (commit !== null) return { name: `git:${commit.slice(0, COMMIT_DIGITS)}`, commit };
  return { name: namePlace(dirname(fleetFile), placeOfTree(fleetFile, reference)), commit };
}

/** A path as seen from a folder, however either is written; what is not on disk keeps its name. */
export function namePlace(folder: string, path: string): string {
  return existsSync(path) ? relative(realPlace(folder), realPlace(path)) || "." : path;
}

/** The absolute path without links. A pipe below `/dev/fd` is there, and has none. */
export function realPlace(path: string): string {
  return tryRead(() => realpathSync(path)) ?? resolve(path);
}
