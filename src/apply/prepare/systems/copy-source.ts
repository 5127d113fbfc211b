import { cpSync, existsSync, lstatSync, mkdirSync, rmSync } from "node:fs";
import { basename, dirname, join, relative } from "node:path";
import { InputError } from "#model/index.js";
import { askGit, say as sayOfInput } from "#workspace/index.js";

/** With these variables, as in a hook, a command that is meant for the copy would change the operator's repository. */
const BY_DIRECTORY = { GIT_DIR: undefined, GIT_WORK_TREE: undefined, GIT_INDEX_FILE: undefined };

/** Runs git, and returns what it printed. Throws if it fails. */
export function git(folder: string, ...words: readonly string[]): string {
  const answer = askGit(folder, words, "", BY_DIRECTORY);
  if (!answer.isDone) throw new InputError(sayOfInput.gitFailed(folder, answer.complaint));
  return answer.output.toString("utf8").replace(/\n$/, "");
}

/** The root of the repository around a directory, found as Nix finds it (libflake, flakeref.cc); null if there is none. */
export function findRepository(folder: string): string | null {
  if (existsSync(join(folder, ".git"))) return folder;
  return dirname(folder) === folder ? null : findRepository(dirname(folder));
}

/** The tracked paths of a repository that are on disk. A submodule is one path. */
export function listTracked(top: string, ...options: readonly string[]): readonly string[] {
  const paths = new Set(git(top, "ls-files", "-z", ...options).split("\0"));
  return [...paths].filter((path) => path !== "" && lstatSync(join(top, path), { throwIfNoEntry: false }));
}

/**
 * Copies the tracked files of a repository, with their uncommitted edits, into a clone of it. Nix then takes the same files from the copy
 * as from the original, and submodules only if the flake asks for them.
 */
export function copyRepository(top: string, copy: string): void {
  git(top, "clone", "--quiet", "--shared", "--no-checkout", "--", top, copy);
  for (const path of listTracked(top)) {
    const [from, to] = [join(top, path), join(copy, path)];
    if (!lstatSync(from).isDirectory()) cpSync(from, to, { verbatimSymlinks: true });
    else if (existsSync(join(from, ".git"))) copyRepository(from, to);
  }
  git(copy, "add", "--all", "--force");
}

/** Copies all files of a directory that the copy lacks, without any history. */
export function copyFolder(folder: string, copy: string): void {
  const filter = (path: string): boolean =>
    basename(path) !== ".git" &&
    lstatSync(join(copy, relative(folder, path)), { throwIfNoEntry: false })?.isDirectory() !== false;
  cpSync(folder, copy, { recursive: true, verbatimSymlinks: true, filter });
}

/** Outside a repository nothing is tracked, but a `.gitignore` still says what is private, as in a copy that `edit -o` made. */
export function removeIgnored(copy: string): void {
  git(copy, "init", "--quiet");
  git(copy, "-c", "core.excludesFile=/dev/null", "clean", "--quiet", "--force", "-d", "-X");
  rmSync(join(copy, ".git"), { recursive: true });
}

/** Checks a revision out into a clone, so that a flake in it knows its revision. Returns the place of the directory in that clone. */
export function checkOut(folder: string, revision: string, copy: string): string {
  const commit = git(folder, "rev-parse", "--verify", "--end-of-options", `${revision}^{commit}`);
  const top = git(folder, "rev-parse", "--show-toplevel");
  git(folder, "clone", "--quiet", "--shared", "--no-checkout", "--", top, copy);
  git(copy, "checkout", "--quiet", "--detach", commit);
  return join(copy, git(folder, "rev-parse", "--show-prefix"));
}

/** Copies just what Nix takes of a flake into a plain directory. Returns the path from there to the flake. */
export function exportFlake(flake: string, copy: string, hasSubmodules: boolean): string {
  const top = findRepository(flake);
  if (top === null) {
    copyFolder(flake, copy);
    return "";
  }
  mkdirSync(copy, { recursive: true });
  for (const path of listTracked(top, ...(hasSubmodules ? ["--recurse-submodules"] : []))) {
    const from = join(top, path);
    if (!lstatSync(from).isDirectory()) cpSync(from, join(copy, path), { verbatimSymlinks: true });
  }
  return relative(top, flake);
}
