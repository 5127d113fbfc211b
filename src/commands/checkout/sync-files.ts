import { existsSync } from "node:fs";
import { join } from "node:path";
import type { CheckoutNote } from "#apply/prepare/index.js";
import { removeFile } from "#disk/index.js";
import { maskSecrets, withSecretsOf } from "#formats/secrets/index.js";
import { sha256Of } from "#model/index.js";
import { addOutputFiles, orFail } from "#output/terminal/index.js";
import { openFolderTree, pathOnDisk } from "#workspace/index.js";
import { findKnownFindings } from "../init/findings.js";
import { updateFindings } from "./update-findings.js";

/** The end of a plan at which a run has left the hosts. */
export type RunEnd = "before" | "after";

/** A file of the checkout that differs from the one on its host. */
export type DifferingFile =
  | {
      readonly kind: "behind";
      readonly path: string;
      /** What to write, with the secrets that the file has now; null removes it. */
      readonly text: string | null;
    }
  | { readonly kind: "edited" | "hidden"; readonly path: string };

/** Compares the checkout with one end of a run. Only a file that still has the text of the other end is `behind`. */
export function compareFiles({ directory, files }: CheckoutNote, end: RunEnd): readonly DifferingFile[] {
  // The run may have been continued on another machine.
  if (!existsSync(directory)) return [];
  const tree = orFail(openFolderTree(directory));
  return files.flatMap((file) => compareFile(file, tree.read(file.path), end));
}

function compareFile(
  { path, before, after, isHidden }: CheckoutNote["files"][number],
  own: string | null,
  end: RunEnd,
): readonly DifferingFile[] {
  const [old, wanted] = end === "after" ? [before, after] : [after, before];
  const masked = own === null ? null : maskSecrets(path, own);
  if (masked === wanted && (old !== wanted || !isHidden)) return [];
  if (masked !== old) return [{ kind: "edited", path }];
  if (isHidden) return [{ kind: "hidden", path }];
  if (own === masked) return [{ kind: "behind", path, text: wanted }];
  const text = wanted === null ? null : withSecretsOf(path, own ?? "", wanted);
  return [text === null ? { kind: "hidden", path } : { kind: "behind", path, text }];
}

/** Writes the files that are behind. A later `init` must not take these copies for the operator's edits, so it gets their digests. */
export async function writeFiles(directory: string, files: readonly DifferingFile[]): Promise<void> {
  const known = findKnownFindings(directory)?.digests ?? {};
  const digests: Record<string, string> = {};
  for (const { path, text } of files.filter((file) => file.kind === "behind")) {
    const stored = pathOnDisk(path, directory);
    if (text === null) removeFile(join(directory, stored), directory);
    else await addOutputFiles(directory, new Map([[stored, text]]), { accessOf: () => ({}) });
    if (text !== null && path in known) digests[path] = sha256Of(maskSecrets(path, text));
  }
  const removed = files.flatMap((file) => (file.kind === "behind" && file.text === null ? file.path : []));
  await updateFindings(directory, { digests, states: {} }, removed);
}
