import { existsSync, readdirSync, renameSync } from "node:fs";
import { join, posix } from "node:path";
import { type FilePlace, resolveInside, syncFiles } from "#disk/index.js";
import { isFromUtf16, tryRead, withOwnMark } from "#model/index.js";
import { usageFailure } from "./command-failure.js";
import { asFailure, writeOutputFile } from "./output-file.js";

/** How the files of a directory are written. */
interface TreeOptions {
  /** The directory that the operator chose, if that is one above the files' own. */
  readonly tree?: string;
  /** By default, new files are private: a snapshot has firewall rules and connections, which only root can read on a host. */
  readonly accessOf?: (path: string, text: string) => Pick<FilePlace, "copyOf" | "isPrivate">;
}

/** Writes files into a new or empty directory. Existing files are never overwritten. */
export async function writeOutputTree(
  folder: string,
  files: ReadonlyMap<string, string>,
  options: TreeOptions = {},
): Promise<void> {
  resolveInside(options.tree ?? folder, folder);
  const names = existsSync(folder) ? tryRead(() => readdirSync(folder)) : [];
  if (names === null)
    throw usageFailure(
      "The output path is not a usable directory.",
      "Choose a new or empty directory.",
      folder,
    );
  if (names.length > 0)
    throw usageFailure(
      "The output directory is not empty.",
      "Choose a new or empty directory. To edit config files in place, run `pointsman edit --write`.",
      folder,
    );
  await addOutputFiles(folder, files, options);
}

/**
 * Adds more files to such a directory. A new `hosts/` appears last and at once, because other commands take a snapshot that has one for
 * complete.
 */
export async function addOutputFiles(
  folder: string,
  files: ReadonlyMap<string, string>,
  { tree = folder, accessOf = () => ({ isPrivate: true }) }: TreeOptions = {},
): Promise<void> {
  const hosts = existsSync(join(folder, "hosts")) ? "/hosts/" : UNFINISHED;
  const hidden: string[] = [];
  for (const [path, text] of files) {
    const target = join(folder, posix.join("/", path).replace(/^\/hosts\//, hosts));
    const encoding = isFromUtf16(text) ? "utf16le" : "utf8";
    // A snapshot has some twenty files for each host, and a disk takes milliseconds for each sync.
    const isScratch = target.startsWith(join(folder, UNFINISHED));
    await writeOutputFile(target, [withOwnMark(text)], {
      tree,
      encoding,
      isScratch,
      ...accessOf(path, text),
    });
    if (isScratch) hidden.push(target);
  }
  await syncFiles(hidden).catch((error: unknown) => {
    throw asFailure(error, folder, { tree });
  });
  if (hosts === UNFINISHED && existsSync(join(folder, hosts)))
    renameSync(join(folder, hosts), join(folder, "hosts"));
}

const UNFINISHED = "/.hosts.part/";
