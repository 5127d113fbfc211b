import { type ConfigurationTree, cached, groupBy, overlayTree } from "#model/index.js";
import { applySplices, type EditedFile, isSplice, type Proposal } from "./text.js";

/** A file tree with some files changed, created or deleted; the underlying tree is not modified. */
export interface TreeOverlay extends ConfigurationTree {
  readonly below: ConfigurationTree;
  readonly files: readonly EditedFile[];
}

/** Overlays files on a file tree; if two have the same path, the later wins. */
export function overlayOf(tree: ConfigurationTree, files: readonly EditedFile[]): TreeOverlay {
  const texts = new Map(files.map(({ path, text }) => [path, text]));
  const [all, known] = [overlayTree(tree, texts), new Map<string, string | null>()];
  return {
    ...all,
    // Each edit of a batch reads its file, and the tree below checks the whole text each time.
    read: (path) => cached(known, path, all.read),
    below: tree,
    files: [...texts].map(([path, text]) => ({ path, text })),
  };
}

/** The file tree with a proposal applied; null if its parts conflict, create an existing file, or change a missing one. */
export function withProposal(overlay: TreeOverlay, proposal: Proposal): TreeOverlay | null {
  const files = [...overlay.files];
  for (const [path, parts] of groupBy(proposal, (part) => part.path)) {
    const file = editFile({ path, text: overlay.read(path) }, parts);
    if (file === null) return null;
    files.push(file);
  }
  return overlayOf(overlay.below, files);
}

function editFile({ path, text }: EditedFile, parts: Proposal): EditedFile | null {
  const [first] = parts;
  if (parts.length === 1 && first !== undefined && !isSplice(first))
    return (text === null) === (first.text === null) ? null : first;
  const edited = text === null ? null : applySplices(text, parts);
  return edited === null ? null : { path, text: edited };
}

/** The files that differ from the underlying file tree, sorted by path. */
export function changedFiles({ below, files }: TreeOverlay): readonly EditedFile[] {
  return files
    .filter(({ path, text }) => below.read(path) !== text)
    .sort((a, b) => (a.path < b.path ? -1 : 1));
}
