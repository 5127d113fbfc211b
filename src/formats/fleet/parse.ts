import {
  type DocumentKind,
  limitIssues,
  parseDocument,
  withEntries,
  withLookAlikes,
} from "#formats/document/index.js";
import { withoutMark } from "#formats/reading/index.js";
import { err, type Fleet, type Issue, ok, type Result } from "#model/index.js";
import { convertFleet } from "./convert.js";
import { EXAMPLES, say } from "./messages.js";
import { fleetSchema, HOST_KEYS } from "./schema.js";

const FLEET_FILE: DocumentKind = {
  say: say,
  name: "the fleet file",
  page: "fleet",
  entryAt: ([top, , key]) =>
    HOST_KEYS.find((each) => top === "hosts" && each === key) ??
    fleetSchema.keyof().options.find((each) => each === top) ??
    null,
  examples: EXAMPLES,
  // As a number, NixOS 24.10 would be 24.1.
  isTextAt: (path) => path.length === 4 && path[0] === "hosts" && path[2] === "versions",
};

/**
 * Reads `pointsman.yaml`. Any error rejects the whole file, and each error has a location.
 *
 * @param file The file name used in locations.
 * @returns The fleet with its warnings and unmodelled parts, or the errors. Never throws.
 * @example parseFleet("version: 1\nname: home\nhosts: { a: { role: node } }\n", "pointsman.yaml")
 */
export function parseFleet(
  text: string,
  file: string,
): Result<{ readonly fleet: Fleet; readonly issues: readonly Issue[] }, readonly Issue[]> {
  const empty = say.empty({ file, line: 1, column: 1 });
  const parsed = parseDocument({ text, file, empty }, fleetSchema, FLEET_FILE);
  if (!parsed.ok) return parsed;
  const { fleet, issues } = convertFleet(parsed.value.document, parsed.value.tree);
  const mistakes = issues.filter((issue) => issue.severity === "error");
  if (mistakes.length === 0) return ok({ fleet, issues });
  const shown = limitIssues(withLookAlikes(withoutMark(text), mistakes, say), say);
  return err(withEntries(shown, parsed.value.tree, FLEET_FILE));
}
