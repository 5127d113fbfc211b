import { type DocumentKind, limitIssues, parseDocument, withEntries } from "#formats/document/index.js";
import { err, type Issue, ok, type Result } from "#model/index.js";
import type { RequestedChange } from "./change.js";
import { convertChange } from "./convert.js";
import { EXAMPLES, say } from "./messages.js";
import { entryKey, normalizeChange } from "./normalize.js";
import { changeSchema } from "./schema.js";

const CHANGE_FILE: DocumentKind = {
  say,
  name: "the change file",
  page: "change-file",
  entryAt: ([top, , key]) => {
    if (top === "changes" && key !== undefined) return entryKey(String(key)) ?? null;
    return changeSchema.keyof().options.find((each) => each === top) ?? null;
  },
  examples: EXAMPLES,
  normalize: normalizeChange,
};

/**
 * Reads a change file. Any error rejects the whole file, and each error has a location. Names of hosts, links, segments and clusters
 * are not resolved: that needs the fleet.
 *
 * @param file The file name used in locations.
 * @returns The change, or the errors. Never throws.
 * @example parseChange("version: 1\nchanges: [{ hosts: role=node, prefix: 16 }]\n", "change.yaml")
 */
export function parseChange(text: string, file: string): Result<RequestedChange, readonly Issue[]> {
  const empty = say.empty({ file, line: 1, column: 1 });
  const parsed = parseDocument({ text, file, empty }, changeSchema, CHANGE_FILE);
  if (!parsed.ok) return parsed;
  const { change, issues } = convertChange(parsed.value);
  const locate = (found: readonly Issue[]): readonly Issue[] =>
    withEntries(found, parsed.value.tree, CHANGE_FILE);
  return issues.length > 0 ? err(locate(limitIssues(issues, say))) : ok({ ...change, withEntries: locate });
}
