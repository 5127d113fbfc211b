import { InputError } from "#model/index.js";
import { askGit } from "#workspace/index.js";
import type { PreflightFinding, PreflightRule } from "./check.js";
import { fine, notApplicable, warning } from "./finding.js";
import { say } from "./messages.js";

/** @preflightWarning `configuration-committed`: The new files are committed to git, so that they can be found again. */
export const committed: PreflightRule = {
  name: "configuration-committed",
  // A rollback restores the hosts' own copies.
  appliesTo: ["proved", "guarded"],
  look: async ({ configurationFolder }) =>
    configurationFolder === null ? [notApplicable(say.noFolder)] : [inspect(configurationFolder)],
};

function inspect(folder: string): PreflightFinding {
  try {
    const status = askGit(folder, ["status", "--porcelain", "-z", "--", "."]);
    if (!status.isDone) return warning(say.noRepository(folder), say.uncommittedHint);
    const files = status.output.toString("utf8").split("\0").flatMap(pathOf);
    if (files.length === 0) return fine(say.committed);
    return warning(say.uncommitted(folder, say.named(files)), say.uncommittedHint);
  } catch (error) {
    if (!(error instanceof InputError)) throw error;
    return warning(error.failure.message, error.failure.hint);
  }
}

/** `XY PATH`; the old name of a renamed file stands alone and is left out. */
function pathOf(entry: string): readonly string[] {
  return /^[ MTADRCU?!]{2} /.test(entry) ? [entry.slice(3)] : [];
}
