import { devNull } from "node:os";
import { join, resolve } from "node:path";
import { isAmongFilesOf, resolveExisting } from "#disk/index.js";
import { failure } from "#model/index.js";
import { CommandFailure } from "#output/terminal/index.js";
import { askGit } from "#workspace/index.js";

/** The files below a directory that differ from a commit. Only these can be links that a pull request has added. */
export function listChangedPaths(folder: string, commit: string): readonly string[] {
  const words = ["diff-index", "-z", "--name-only", "--relative", "--diff-filter=d", commit];
  const names = askGit(folder, words).output.toString("utf8").split("\0");
  return names.filter((name) => name !== "").map((name) => join(folder, name));
}

/**
 * A review shows the files that it reads to the author of the pull request. So they must not be able to choose one of this machine's
 * other files, by a symbolic link or by a path in a change file. A link to /dev/null only masks a file of systemd.
 *
 * @param folder any directory of the repository.
 */
export function refuseOutside(folder: string, paths: readonly string[]): void {
  const top = askGit(folder, ["rev-parse", "--show-toplevel"]).output.toString("utf8").slice(0, -1);
  for (const path of paths) {
    const real = resolveExisting(resolve(path));
    if (real === devNull || isAmongFilesOf(top, real)) continue;
    const message = `Cannot review \`${path}\`: it is not among the files of the repository, and the review would show it.`;
    const hint = "Commit the file itself, or make this plan on your own machine with `pointsman plan`.";
    throw new CommandFailure(failure("usage", message, { hint }));
  }
}
