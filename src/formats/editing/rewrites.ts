import { type ConfigurationTree, err, ok, type Result, type Source } from "#model/index.js";
import { changedFiles, overlayOf, type TreeOverlay, withProposal } from "./overlay.js";
import type { Proposal } from "./text.js";

/** Why a config format cannot make an edit: what was found instead of an editable line, as a sentence fragment. */
export interface EditObstacle {
  readonly found: string;
  readonly source: Source | null;
}

/** Proposals that build on each other: each is applied before the next is made. An obstacle ends them. */
export type Rewrites = Iterable<Proposal | EditObstacle>;

/** Makes such proposals. `now` returns the files as the earlier ones have left them. */
type Rewriter = (now: () => ConfigurationTree) => Rewrites;

/** Applies proposals in order. It does not check what the result means. */
export function applyRewrites(start: TreeOverlay, rewrite: Rewriter): Result<TreeOverlay, EditObstacle> {
  let overlay = start;
  for (const proposal of rewrite(() => overlay)) {
    if ("found" in proposal) return err(proposal);
    // The same overlay lets a writer keep the files that it has opened.
    const next = proposal.length === 0 ? overlay : withProposal(overlay, proposal);
    if (next === null) return err({ found: "settings that share a line", source: null });
    overlay = next;
  }
  return ok(overlay);
}

/** Joins proposals that build on each other into one, which replaces whole files. */
export function joinRewrites(tree: ConfigurationTree, rewrite: Rewriter): Proposal | EditObstacle {
  const result = applyRewrites(overlayOf(tree, []), rewrite);
  return result.ok ? proposeFiles(tree, changedFiles(result.value)) : result.error;
}

/** The proposal that gives files these texts, whether or not they exist. */
export function proposeFiles(tree: ConfigurationTree, files: TreeOverlay["files"]): Proposal {
  return files.map((file) => {
    const old = tree.read(file.path);
    return old === null || file.text === null ? file : { ...file, start: 0, end: old.length };
  });
}
