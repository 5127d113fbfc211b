import { type ConfigurationTree, cached } from "#model/index.js";
import type { LinkEdit, LinkEditOf, LinkWriter } from "./link-edit.js";
import { joinRewrites, type Rewrites } from "./rewrites.js";

/** A config format's handler for each step. `now` opens the files as the handler has left them so far. */
export type StepwiseWays<Files> = {
  readonly [Subject in LinkEdit["subject"]]: (now: () => Files, edit: LinkEditOf<Subject>) => Rewrites;
};

/** Builds the writer of a config format in which one step takes several rewrites, such as creating a file and then filling it. */
export function stepwiseWriter<Files>(
  open: (tree: ConfigurationTree, path: string) => Files,
  ways: StepwiseWays<Files>,
): LinkWriter {
  return (tree, path, edit) =>
    joinRewrites(tree, (current) => {
      const opened = new Map<ConfigurationTree, Files>();
      const now = (): Files => cached(opened, current(), (files) => open(files, path));
      const write = <Subject extends LinkEdit["subject"]>(subject: Subject, step: LinkEditOf<Subject>) =>
        ways[subject](now, step);
      return write(edit.subject, edit);
    });
}
