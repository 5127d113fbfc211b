import { cpSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { basename, dirname, join, relative, resolve } from "node:path";
import { removeFile, writeFile } from "#disk/index.js";
import { SECRET_MARK } from "#formats/secrets/index.js";
import {
  attempt,
  type ConfigurationTree,
  err,
  type Failure,
  InputError,
  ok,
  type Result,
} from "#model/index.js";
import { type ChangedFile, fileDigest } from "#plan/file/index.js";
import {
  askGit,
  isChangeFile,
  openPlannedTree,
  type PlannedTree,
  pathOnDisk,
  placeOfTree,
  say as sayOfInput,
} from "#workspace/index.js";
import { findProject } from "./find-builder.js";
import { say } from "./messages.js";

const MASKED_COMMENT = new RegExp(`#[#;]*[ \\t]*${SECRET_MARK}|/\\*(?:\\s|${SECRET_MARK})*\\*/`, "g");

/** The new configuration as a directory that can be built. */
export interface OpenedProject {
  /** The config directory inside it. */
  readonly tree: string;
  /** Removes what was made for it. */
  readonly close: () => void;
}

/**
 * Provides the exact files that a plan leads to as a directory: the operator's own, or a copy if the plan names a revision or a change
 * file. Files that differ from the plan are a failure. The caller closes it.
 */
export function openProject(
  planned: PlannedTree,
  files: readonly ChangedFile[],
): Result<OpenedProject, Failure> {
  const tree = openPlannedTree(planned);
  if (!tree.ok) return tree;
  return attempt(() => {
    const other = files.find(({ path, after }) => fileDigest(tree.value, path) !== after);
    if (other !== undefined) return err(say.otherText(other.host, other.path));
    const marked = findMarked(tree.value, files);
    if (marked !== undefined) return err(say.marked(marked));
    const { fleetFile, from, to } = planned;
    const isChange = isChangeFile(planned);
    const base = isChange ? from : to;
    if (!isChange && !base.startsWith("git:"))
      return ok({ tree: resolve(placeOfTree(fleetFile, base)), close: () => undefined });
    const copy = mkdtempSync(join(tmpdir(), "pointsman-systems-"));
    const close = (): void => rmSync(copy, { recursive: true, force: true });
    try {
      const opened = base.startsWith("git:")
        ? checkOut(dirname(fleetFile), base.slice("git:".length), copy)
        : copyFolder(resolve(placeOfTree(fleetFile, base)), copy);
      if (isChange) writeEdits(copy, opened, tree.value, files);
      return ok({ tree: opened, close });
    } catch (error) {
      close();
      throw error;
    }
  });
}

/** A module beside the changed ones whose secrets were not copied: a system would be built with the mark in their place. */
function findMarked(tree: ConfigurationTree, files: readonly ChangedFile[]): string | undefined {
  return files
    .flatMap(({ path }) => tree.list(dirname(path)))
    .find(
      (path) =>
        path.endsWith(".nix") && tree.read(path)?.replaceAll(MASKED_COMMENT, "").includes(SECRET_MARK),
    );
}

/** A repository of its own, so that a flake in it knows its revision; its objects are those of the operator's. */
function checkOut(folder: string, revision: string, copy: string): string {
  const git = (place: string, ...words: readonly string[]): string => {
    const answer = askGit(place, words);
    if (!answer.isDone) throw new InputError(sayOfInput.gitFailed(folder, answer.complaint));
    return answer.output.toString("utf8").replace(/\n$/, "");
  };
  const commit = git(folder, "rev-parse", "--verify", "--end-of-options", `${revision}^{commit}`);
  const top = git(folder, "rev-parse", "--show-toplevel");
  git(folder, "clone", "--quiet", "--shared", "--no-checkout", "--", top, copy);
  git(copy, "checkout", "--quiet", "--detach", commit);
  return join(copy, git(folder, "rev-parse", "--show-prefix"));
}

/** With the flake or hive above it, and without the history. */
function copyFolder(tree: string, copy: string): string {
  const root = findProject(tree)?.folder ?? tree;
  const filter = (path: string): boolean => basename(path) !== ".git";
  cpSync(root, copy, { recursive: true, verbatimSymlinks: true, filter });
  return join(copy, relative(root, tree));
}

/** The copy keeps links as they are, so one may lead back to the operator's own files. */
function writeEdits(
  copy: string,
  folder: string,
  tree: ConfigurationTree,
  files: readonly ChangedFile[],
): void {
  for (const { path } of files) {
    const text = tree.read(path);
    const file = join(folder, pathOnDisk(path, folder));
    if (text === null) removeFile(file, copy);
    else writeFile(file, text, { tree: copy, isScratch: true });
  }
}
