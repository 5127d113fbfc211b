import { type ConfigurationTree, err, type HostConfiguration, ok, type Result } from "#model/index.js";
import { compareLinks } from "./compare-links.js";
import type { EditRefusal } from "./edit.js";
import { formatLinkEdit, type LinkEdit, type LinkWriter } from "./link-edit.js";
import { say } from "./messages.js";
import { changedFiles, overlayOf } from "./overlay.js";
import { applyRewrites } from "./rewrites.js";
import type { EditedFile } from "./text.js";

/** What a config format must provide for its VLANs, bonds and bridges to be editable. */
interface LinkFormat {
  readonly read: (tree: ConfigurationTree, path: string) => HostConfiguration;
  readonly write: LinkWriter;
}

/** Writes the steps in order. Returns the changed files if they mean these steps and nothing else. */
export function editLinks(
  { read, write }: LinkFormat,
  tree: ConfigurationTree,
  path: string,
  edits: readonly LinkEdit[],
): Result<readonly EditedFile[], EditRefusal> {
  let overlay = overlayOf(tree, []);
  for (const edit of edits) {
    const next = applyRewrites(overlay, (now) => [write(now(), path, edit)]);
    if (!next.ok) return err(say.linkObstacle(formatLinkEdit(edit), next.error));
    overlay = next.value;
  }
  const differences = compareLinks(read(tree, path), edits, read(overlay, path));
  return differences.length === 0 ? ok(changedFiles(overlay)) : err(say.otherLinks(differences));
}
