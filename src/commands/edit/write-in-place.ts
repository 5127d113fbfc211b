import { dirname, join } from "node:path";
import { isDeepStrictEqual } from "node:util";
import { removeFile, resolveInside } from "#disk/index.js";
import type { EditedFleet } from "#edit/change-file/index.js";
import { parseChange } from "#formats/change/index.js";
import { holdsSecret } from "#formats/secrets/index.js";
import { fewQuoted, plural } from "#model/text/index.js";
import { addOutputFiles, orFail } from "#output/terminal/index.js";
import { placeOfTree, readNamedFile } from "#workspace/index.js";

/** Makes the edits in the config directory. Nothing is written if an edit was refused, or if a link leads one of them out of it. */
export async function writeInPlace(
  { after, details, files }: EditedFleet,
  { fleetFile, from }: { readonly fleetFile: string; readonly from: string | null },
): Promise<void> {
  if (after === null) return;
  const root = from === null ? dirname(fleetFile) : placeOfTree(fleetFile, from);
  for (const { path } of files) resolveInside(root, join(root, path));
  const copied = [...details.requested.values()].flatMap((work) => work.files);
  const fromPrivate = new Set(copied.flatMap(({ path, isPrivate }) => (isPrivate ? path : [])));
  for (const { path, after: text, status } of files) {
    if (status === "deleted") removeFile(join(root, path), root);
    else
      await addOutputFiles(root, new Map([[path, text]]), {
        accessOf: () => ({ isPrivate: fromPrivate.has(path) || holdsSecret(path, text) }),
      });
  }
}

/** What `edit --write` has done, and what the config files cannot hold. */
export function describeWritten({ before, after, details, files }: EditedFleet, change: string): string {
  if (after === null) return "Nothing was written, because an edit was refused.\n";
  const written = new Set(files.map(({ path }) => path));
  const hasWork = [...details.requested.values()].some(
    (work) =>
      work.checks.length > 0 ||
      work.activations.some(({ tool }) => tool === "command") ||
      work.files.some(({ path, text, old = null }) => text !== old && !written.has(path)),
  );
  const parsed = parseChange(orFail(readNamedFile(change, "change file")), change);
  const hasFleetEdits =
    (parsed.ok && parsed.value.routers.length > 0) || !isDeepStrictEqual(before.fleet, after.fleet);
  return [
    files.length === 0
      ? "Nothing was written: no config file needs an edit."
      : `Wrote ${plural(files.length, "config file")}: ${fewQuoted([...written])}. No host was changed.`,
    ...(hasWork || hasFleetEdits
      ? [
          `Commit \`${change}\` too: it has commands, files or facts about routers or clusters that no config file holds.`,
        ]
      : []),
    "",
  ].join("\n");
}
