import { existsSync, mkdirSync, mkdtempSync, readdirSync, realpathSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { basename, dirname, join, relative } from "node:path";
import { removeFile, writeFile } from "#disk/index.js";
import { attempt, type ConfigurationTree, err, type Failure, ok, type Result } from "#model/index.js";
import type { ChangedFile } from "#plan/file/index.js";
import { isChangeFile, type PlannedTree, pathOnDisk, placeOfTree } from "#workspace/index.js";
import {
  checkOut,
  copyFolder,
  copyRepository,
  findRepository,
  git,
  listTracked,
  removeIgnored,
} from "./copy-source.js";
import { findProject } from "./find-builder.js";
import { say } from "./messages.js";

/** The files to build from. */
export interface ProjectRequest {
  readonly planned: PlannedTree;
  /** What the plan leads to. */
  readonly tree: ConfigurationTree;
  /** The modules that change. */
  readonly files: readonly ChangedFile[];
  /** The directory in the tree at or above which the flake or hive is. */
  readonly below: string;
  readonly hasOwnBuilder: boolean;
}

/** The new configuration as a directory that can be built. */
export interface OpenedProject {
  /** The directory `below` inside it. */
  readonly folder: string;
  /** Removes what was made for it. */
  readonly close: () => void;
}

/**
 * Provides the exact files that a plan leads to as a directory: the operator's own, or a copy. A flake gets no file that git does not
 * track, because every user can read the store. The caller closes it.
 */
export function openProject(request: ProjectRequest): Result<OpenedProject, Failure> {
  const copy = realpathSync(mkdtempSync(join(tmpdir(), "pointsman-systems-")));
  const close = (): void => rmSync(copy, { recursive: true, force: true });
  let isOpen = false;
  try {
    const tree = attempt(() => placeTree(request, copy));
    isOpen = tree.ok;
    return tree.ok ? ok({ folder: join(tree.value, request.below), close }) : tree;
  } finally {
    if (!isOpen) close();
  }
}

/** Returns the config directory to build in. */
function placeTree(request: ProjectRequest, copy: string): Result<string, Failure> {
  const { fleetFile, from, to } = request.planned;
  const isChange = isChangeFile(request.planned);
  const base = isChange ? from : to;
  const placed = base.startsWith("git:")
    ? ok(checkOut(dirname(fleetFile), base.slice("git:".length), copy))
    : placeFolder(request, realpathSync(placeOfTree(fleetFile, base)), copy);
  if (placed.ok && isChange) writeEdits(copy, placed.value, request);
  return placed;
}

function placeFolder(request: ProjectRequest, tree: string, copy: string): Result<string, Failure> {
  const project = findProject(join(tree, request.below));
  const root = project === null || project.folder.startsWith(`${tree}/`) ? tree : project.folder;
  const top = findRepository(root);
  // A hive without a flake may import any file, and so may the operator's own command. They copy only what they import.
  const isFlake = !request.hasOwnBuilder && project !== null && existsSync(join(project.folder, "flake.nix"));
  const untracked = isFlake ? findUntracked(request, tree, project.folder) : undefined;
  if (untracked !== undefined) return err(say.untracked(untracked));
  if (!isChangeFile(request.planned) && (top !== null || !isFlake)) return ok(tree);
  const own = isFlake ? findRepository(project.folder) : top;
  const source = top ?? root;
  if (own !== null) copyRepository(own, join(copy, relative(source, own)));
  if (own === null || !isFlake) copyFolder(root, join(copy, relative(source, root)));
  if (own === null && isFlake && hasIgnoreFile(copy)) removeIgnored(copy);
  const placed = join(copy, relative(source, tree));
  mkdirSync(placed, { recursive: true });
  return ok(placed);
}

/** Nix would build without such a file, and silently so if the modules are imported by listing a directory. */
function findUntracked({ files, planned }: ProjectRequest, tree: string, flake: string): string | undefined {
  const top = findRepository(flake);
  if (top === null) return undefined;
  const tracked = new Set(listTracked(top, "--recurse-submodules"));
  const kept = files.filter(
    ({ before, after }) => after !== null && (before !== null || !isChangeFile(planned)),
  );
  return [join(flake, "flake.nix"), ...kept.map(({ path }) => join(tree, pathOnDisk(path, tree)))]
    .filter((file) => existsSync(file))
    .map((file) => realpathSync(file))
    .find((file) => file.startsWith(`${top}/`) && !tracked.has(relative(top, file)));
}

function hasIgnoreFile(folder: string): boolean {
  return readdirSync(folder, { recursive: true, encoding: "utf8" }).some(
    (path) => basename(path) === ".gitignore",
  );
}

/** The copy keeps links as they are, so one may lead back to the operator's own files. */
function writeEdits(copy: string, folder: string, { tree, files }: ProjectRequest): void {
  for (const { path, before } of files) {
    const text = tree.read(path);
    const file = join(folder, pathOnDisk(path, folder));
    if (text === null) {
      removeFile(file, copy);
      continue;
    }
    writeFile(file, text, { tree: copy, isScratch: true });
    const isInClone = findRepository(dirname(file))?.startsWith(copy) === true;
    if (before === null && isInClone) git(dirname(file), "add", "--force", "--", `./${basename(file)}`);
  }
}
