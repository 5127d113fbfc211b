import { err, ok } from "#model/index.js";
import type { ConfigurationEditor } from "./edit.js";

/** The editor of a config format whose files hold no address, route or MTU of an interface. */
export const refuseEdits: ConfigurationEditor = (_tree, file, edits) => {
  if (edits.length === 0) return ok([]);
  return err({
    message: `\`${file}\` does not configure interfaces.`,
    hint: "Add the host's network config file to the fleet file.",
    source: { file, line: 1, column: 1 },
  });
};
