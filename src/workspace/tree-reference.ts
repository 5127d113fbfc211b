import { existsSync } from "node:fs";
import { dirname, isAbsolute, join } from "node:path";
import { attempt, type Failure, ok, type Result } from "#model/index.js";
import { openFolderTree } from "./folder-tree.js";
import { askGit } from "./git-command.js";
import { openGitTree } from "./git-tree.js";
import { pathOnDisk, type StoredTree } from "./stored-path.js";

const GIT = "git:";

/**
 * Opens the argument of `--tree`, `--from` or `--to`: a directory, `git:REVISION` (the fleet file's directory at that revision of its
 * repository), or by default the fleet file's directory. A directory that does not exist is looked up next to the fleet file.
 */
export function openTree(fleetFile: string, reference: string | null = null): Result<StoredTree, Failure> {
  const home = dirname(fleetFile);
  if (reference === null) return openFolderTree(home);
  if (reference.startsWith(GIT)) return openGitTree(home, reference.slice(GIT.length));
  return openFolderTree(placeOfTree(fleetFile, reference));
}

/** The commit that `git:REVISION` currently names in a fleet file's repository; null for a directory, or if git cannot resolve it. */
export function findCommit(fleetFile: string | undefined, reference: string | undefined): string | null {
  if (fleetFile === undefined || reference?.startsWith(GIT) !== true) return null;
  const wanted = `${reference.slice(GIT.length)}^{commit}`;
  const words = ["rev-parse", "--verify", "--quiet", "--end-of-options", wanted];
  const named = attempt(() => ok(askGit(dirname(fleetFile), words)));
  return named.ok && named.value.isDone ? named.value.output.toString("utf8").trim() : null;
}

/** The commit of a fleet file's checkout, with `-dirty` if tracked files in its directory differ from that; null outside a repository. */
export function describeCheckout(fleetFile: string): string | null {
  const commit = findCommit(fleetFile, `${GIT}HEAD`);
  if (commit === null) return null;
  return listEditedFiles(fleetFile)?.length === 0 ? commit : `${commit}-dirty`;
}

/** The tracked files in a fleet file's directory that differ from a commit, from the repository's root; null if git cannot tell. */
export function listEditedFiles(fleetFile: string, commit = "HEAD"): readonly string[] | null {
  const words = ["diff", "--name-only", "--no-relative", "-z", commit, "--", "."];
  const edits = attempt(() => ok(askGit(dirname(fleetFile), words)));
  return edits.ok && edits.value.isDone ? (edits.value.output.toString("utf8").match(/[^\0]+/g) ?? []) : null;
}

/** Resolves a directory name: relative to the working directory, else to the fleet file; the former if neither exists. */
export function placeOfTree(fleetFile: string, reference: string): string {
  const [here, beside] = [pathOnDisk(reference), pathOnDisk(join(dirname(fleetFile), reference))];
  return !isAbsolute(reference) && !existsSync(here) && existsSync(beside) ? beside : here;
}
