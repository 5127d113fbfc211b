import { isMap } from "yaml";
import { plainValue } from "#formats/document/index.js";
import { applySplices, openYaml } from "#formats/editing/index.js";
import { parseYaml } from "#formats/yaml/index.js";
import { err, ok, type Result } from "#model/index.js";
import type { DescribedFleet } from "./described.js";
import { type KnownFleet, readKnownFleet } from "./known-fleet.js";
import { type FleetChange, mergeFindings, readMerged } from "./merge-fleet-file.js";
import { removeEntries } from "./remove-entries.js";
import { renderComment, renderMap } from "./render-tree.js";

/** The fleet file to write, and its changes. */
export interface UpdatedFleetFile {
  readonly text: string;
  readonly changes: readonly FleetChange[];
}

/** An open fleet file: its names, and the one way to change it. */
export interface OpenFleetFile {
  readonly known: KnownFleet;
  readonly name: string | null;
  /** It has the line that marks a fleet as found in config files. */
  readonly isFromFiles: boolean;
  /** `last`: the findings of the previous run; null if unknown. */
  readonly update: (found: DescribedFleet, last: DescribedFleet | null) => UpdatedFleetFile;
}

const HEAD =
  "The hosts and how they are connected. Written by `pointsman init`. You can edit this file: a later `init` keeps your edits. Comments mark the values that were guessed.";

/**
 * A directive, like that of yaml-language-server.
 *
 * @verbatim
 */
const FROM_FILES = "# pointsman-init: files";

/** Opens the text of a fleet file, or a new file for null. The error explains why the text is not a fleet file. */
export function openFleetFile(text: string | null): Result<OpenFleetFile, string> {
  if (text === null || text.trim() === "") return ok(NEW_FILE);
  const file = openYaml("pointsman.yaml", text);
  if (file === null) {
    const [problem] = parseYaml(text, "pointsman.yaml").problems;
    return err(`it is not valid YAML: line ${problem?.source.line ?? 1}: ${problem?.message ?? ""}`);
  }
  if (!isMap(file.root) || file.root.flow === true) return err("it must be a mapping with one key per line.");
  const tree = readMerged(file);
  const value = tree === null ? {} : plainValue(tree, () => true);
  const name = file.root.get("name");
  return ok({
    known: readKnownFleet(value),
    name: typeof name === "string" ? name : null,
    isFromFiles: isFoundInFiles(text),
    update: (now, last) => {
      const { splices, removals, changes } = mergeFindings(file, { last, now });
      return { text: removeEntries(applySplices(text, splices) ?? text, removals), changes };
    },
  });
}

/** Whether the text of a fleet file has the line that marks a fleet as found in config files. */
export function isFoundInFiles(text: string): boolean {
  return text.includes(FROM_FILES);
}

const NEW_FILE: OpenFleetFile = {
  known: readKnownFleet({}),
  name: null,
  isFromFiles: false,
  update: ({ tree, comments, isFromFiles }) => {
    const lines = [
      ...renderComment(HEAD, ""),
      ...(isFromFiles ? [FROM_FILES] : []),
      ...renderMap(tree, { path: [], indent: "", comments }),
    ];
    return { text: `${lines.join("\n")}\n`, changes: [] };
  },
};
