import { devNull } from "node:os";
import { dirname, join, relative, resolve } from "node:path";
import { isAmongFilesOf, resolveExisting } from "#disk/index.js";
import { failure } from "#model/index.js";
import { CommandFailure } from "#output/terminal/index.js";
import { askGit, listEditedFiles } from "#workspace/index.js";

/** The files beside and below a fleet file that differ from a commit. Only these can be links that a pull request has added. */
export function listChangedPaths(fleetFile: string, commit: string): readonly string[] {
  const names = listEditedFiles(fleetFile, commit);
  if (names === null)
    throw new CommandFailure(
      failure("unreadable", "git could not list the changed files.", {
        hint: "Run `git status` to see why.",
      }),
    );
  const top = findTop(dirname(fleetFile));
  return names.map((name) => relative(".", join(top, name)));
}

function findTop(folder: string): string {
  return askGit(folder, ["rev-parse", "--show-toplevel"]).output.toString("utf8").slice(0, -1);
}

/**
 * A review shows the files that it reads to the author of the pull request. So they must not be able to choose one of this machine's
 * other files, by a symbolic link or by a path in a change file. A link to /dev/null only masks a file of systemd.
 *
 * @param folder any directory of the repository.
 */
export function refuseOutside(folder: string, paths: readonly string[]): void {
  const top = findTop(folder);
  for (const path of paths) {
    const real = resolveExisting(resolve(path));
    if (real === devNull || isAmongFilesOf(top, real)) continue;
    const message = `Cannot review \`${path}\`: it is not among the files of the repository, and the review would show it.`;
    const hint = "Commit the file itself, or make this plan on your own machine with `pointsman plan`.";
    throw new CommandFailure(failure("usage", message, { hint }));
  }
}
