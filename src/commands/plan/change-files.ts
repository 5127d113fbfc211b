import { dirname, join } from "node:path";
import { sha256Of } from "#model/index.js";
import { shellQuote } from "#model/text/index.js";
import { orFail } from "#output/terminal/index.js";
import { edit, findChangeFiles, placeOfTree } from "#workspace/index.js";
import { findFileFindings, findKnownFindings } from "../init/findings.js";
import { type ChangeOptions, nixOf } from "./change-option.js";

/** A change file, by a path that this process can open unless it is in a commit. */
interface NewChangeFile {
  readonly change: string;
  readonly text: string;
}

/** The change files that a target adds or edits. The example of `init` is none until someone edits it. */
export function listNewChangeFiles(fleet: string, from: string | null, to: string): readonly NewChangeFile[] {
  const found = orFail(findChangeFiles(fleet, from, to));
  if (found.length === 0) return [];
  const root = to.startsWith("git:") ? dirname(fleet) : placeOfTree(fleet, to);
  const ofInit = [findKnownFindings(root), findFileFindings(root)];
  return found
    .filter(({ path, text }) => !ofInit.some((findings) => findings?.digests[path] === sha256Of(text)))
    .map(({ path, text }) => ({ change: join(root, path), text }));
}

/** Why `--strict` refuses a plan between config files: the target has new change files that ask for more than those files say. */
export function doubtChangeFiles(options: ChangeOptions): readonly string[] {
  const { fleet, toFleet, from = null, to } = options;
  if (fleet === undefined || to === undefined) return [];
  const target = { kind: "fleet", file: toFleet ?? fleet, tree: to, nix: nixOf(options) } as const;
  const isPlanned = (file: NewChangeFile): boolean => {
    const edited = edit({ from: target, ...file });
    if (!edited.ok) return false;
    const { after, hosts, files, details } = edited.value;
    const work = [...details.requested.values()].flatMap((each) => [...each.files, ...each.activations]);
    return after !== null && hosts.length + files.length + work.length === 0;
  };
  const base = from?.startsWith("git:") ? shellQuote(from.slice("git:".length)) : "BASE";
  return listNewChangeFiles(fleet, from, to)
    .filter((file) => !isPlanned(file))
    .map(
      ({ change }) =>
        `the change file \`${change}\` is new or edited, and this plan does not include it. Plan it with \`pointsman review ${base}\`, or with \`--change\`.`,
    );
}
