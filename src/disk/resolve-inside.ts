import { existsSync, realpathSync } from "node:fs";
import { basename, dirname, join, relative, resolve, sep } from "node:path";
import { failure, InputError } from "#model/index.js";

/**
 * The real path of a file, which need not exist. git carries symbolic links, so a repository could aim one at any file of the operator.
 *
 * @throws InputError if a link leads out of `tree`, or into its `.git`, where a file can be a command.
 */
export function resolveInside(tree: string, path: string): string {
  const real = resolveExisting(resolve(path));
  if (isAmongFilesOf(tree, real)) return real;
  const message = `Cannot write \`${path}\`: it leads to \`${real}\`, which is not among the files of \`${tree}\`.`;
  throw new InputError(
    failure("usage", message, { hint: "Remove the symbolic link, or name the real path." }),
  );
}

/** Whether a real path is in a directory, and not in its `.git`. */
export function isAmongFilesOf(tree: string, real: string): boolean {
  const names = relative(resolveExisting(resolve(tree)), real).split(sep);
  return names[0] !== ".." && !names.some((name) => name.toLowerCase() === ".git");
}

/**
 * A link to nothing counts as missing, so it is replaced and never followed. The system resolves the others, because Node.js would
 * shorten `link/..` in a link's target without following that link.
 */
export function resolveExisting(path: string): string {
  return existsSync(path) ? realpathSync.native(path) : join(resolveExisting(dirname(path)), basename(path));
}
