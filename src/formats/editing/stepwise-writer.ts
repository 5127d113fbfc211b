import { type ConfigurationTree, cached } from "#model/index.js";
import type { EditObstacle } from "./change-editor.js";
import type { LinkEdit, LinkEditOf, LinkWriter } from "./link-edit.js";
import { changedFiles, overlayOf, withProposal } from "./overlay.js";
import type { Proposal } from "./text.js";

/** Proposals that build on each other: each is applied before the next is made. An obstacle ends them. */
export type Rewrites = Iterable<Proposal | EditObstacle>;

/** A config format's handler for each step. `now` opens the files as the handler has left them so far. */
export type StepwiseWays<Files> = {
  readonly [Subject in LinkEdit["subject"]]: (now: () => Files, edit: LinkEditOf<Subject>) => Rewrites;
};

/** Builds the writer of a config format in which one step takes several rewrites, such as creating a file and then filling it. */
export function stepwiseWriter<Files>(
  open: (tree: ConfigurationTree, path: string) => Files,
  ways: StepwiseWays<Files>,
): LinkWriter {
  return (tree, path, edit) => {
    let overlay = overlayOf(tree, []);
    const opened = new Map<ConfigurationTree, Files>();
    const now = (): Files => cached(opened, overlay, () => open(overlay, path));
    const write = <Subject extends LinkEdit["subject"]>(subject: Subject, step: LinkEditOf<Subject>) =>
      ways[subject](now, step);
    for (const proposal of write(edit.subject, edit)) {
      if ("found" in proposal) return proposal;
      const next = proposal.length === 0 ? overlay : withProposal(overlay, proposal);
      if (next === null) return { found: "settings that share a line", source: null };
      overlay = next;
    }
    return changedFiles(overlay).map((file) => {
      const old = tree.read(file.path);
      return old === null || file.text === null ? file : { ...file, start: 0, end: old.length };
    });
  };
}
