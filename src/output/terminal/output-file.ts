import { statSync } from "node:fs";
import { open } from "node:fs/promises";
import { beginFile, type FilePlace } from "#disk/index.js";
import { errorCode } from "#model/index.js";
import { usageFailure } from "./command-failure.js";
import { EXIT } from "./exit-code.js";
import { printTo } from "./print.js";

/** Writes a file of any length. An interrupt leaves no part of it. A pipe, a terminal or /dev/null is written directly. */
export async function writeOutputFile(
  file: string,
  pieces: Iterable<string>,
  { encoding = "utf8", ...place }: FilePlace & { readonly encoding?: BufferEncoding } = {},
): Promise<void> {
  try {
    if (place.tree === undefined && isStream(file)) return await writeStream(file, pieces);
    const pending = beginFile(file, place);
    const onInterrupt = (): void => {
      pending.close();
      process.exit(EXIT.interrupted);
    };
    process.on("SIGINT", onInterrupt).on("SIGTERM", onInterrupt);
    try {
      await printTo(async (text) => pending.add(Buffer.from(text, encoding)), pieces);
      pending.finish();
    } finally {
      process.off("SIGINT", onInterrupt).off("SIGTERM", onInterrupt);
      pending.close();
    }
  } catch (error) {
    throw asFailure(error, file, place);
  }
}

/** A descriptor that the shell has opened is a stream even if it leads to a file. */
export function isStream(file: string): boolean {
  const stats = statSync(file, { throwIfNoEntry: false });
  if (stats === undefined) return false;
  return /^\/dev\/(?:fd\/|std)/.test(file) || !(stats.isFile() || stats.isDirectory());
}

async function writeStream(file: string, pieces: Iterable<string>): Promise<void> {
  if (statSync(file).isBlockDevice())
    throw usageFailure("Cannot write the output file: it is a disk.", "Choose a file.", file);
  const handle = await open(file, "w");
  try {
    await printTo((text) => handle.writeFile(text), pieces);
  } finally {
    await handle.close();
  }
}

const PROBLEMS: Readonly<Record<string, string>> = {
  ENOENT: "no such directory",
  ENOTDIR: "part of the path is not a directory",
  EEXIST: "part of the path is a link to nothing",
  EISDIR: "it is a directory",
  EACCES: "permission denied",
  EPERM: "permission denied",
  ENXIO: "it is a pipe or socket without a reader",
  ELOOP: "too many levels of symbolic links",
  ENAMETOOLONG: "invalid file name",
  EROFS: "read-only file system",
  ENOSPC: "no space left on the disk",
};

/** Turns an error of the file system into a message for the operator. Any other is returned as it is. */
export function asFailure(error: unknown, file: string, { tree }: FilePlace): unknown {
  const problem = PROBLEMS[errorCode(error) ?? ""];
  if (problem === undefined) return error;
  return usageFailure(
    `Cannot write the output file: ${problem}.`,
    `Choose a file in an existing, writable directory. ${tree === undefined ? "Nothing was" : "Not all files were"} written.`,
    file,
  );
}
