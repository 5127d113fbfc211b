import { existsSync } from "node:fs";
import { dirname, join } from "node:path";
import type { EditedFleet } from "#edit/change-file/index.js";
import { holdsSecret } from "#formats/secrets/index.js";
import { writeOutputTree } from "#output/terminal/index.js";
import { readPlacedFiles } from "#plan/guarded/index.js";
import { placeOfTree, readBalancerFiles } from "#workspace/index.js";

/** Writes the edited config directory, with its real secrets. Nothing is written if an edit was refused. */
export async function writeEditedCopy(
  output: string,
  { before, after, details, tree }: EditedFleet,
  { fleetFile, from }: { readonly fleetFile: string; readonly from: string | null },
): Promise<void> {
  if (after === null) return;
  // git does not store who may read a file, so the working files stand in for a revision.
  const root = from === null || from.startsWith("git:") ? dirname(fleetFile) : placeOfTree(fleetFile, from);
  const copied = [...details.requested.values()].flatMap(({ files }) => files);
  const fromPrivate = new Set(copied.flatMap(({ path, isPrivate }) => (isPrivate ? path : [])));
  await writeOutputTree(output, new Map([...readBalancerFiles(before), ...readPlacedFiles(after), ...tree]), {
    accessOf: (path, text) => {
      if (fromPrivate.has(path)) return { isPrivate: true };
      const source = join(root, path);
      return existsSync(source) ? { copyOf: source } : { isPrivate: holdsSecret(path, text) };
    },
  });
}
