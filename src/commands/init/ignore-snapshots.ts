import { readFileSync } from "node:fs";
import { join } from "node:path";
import { attempt, ok, tryRead } from "#model/index.js";
import { askGit } from "#workspace/index.js";

const FILE = ".gitignore";
const RULE = `# The live state of the hosts. In a new checkout, \`pointsman collect\` reads it again.
/snapshots/
`;

/** The directory's `.gitignore` with a rule for snapshots; nothing if it mentions them, or those of earlier runs are committed. */
export function ignoreSnapshots(
  folder: string,
  isFirst: boolean,
): readonly (readonly [path: string, text: string])[] {
  const text = tryRead(() => readFileSync(join(folder, FILE), "utf8")) ?? "";
  if (text.includes("snapshots") || (!isFirst && tracksSnapshots(folder))) return [];
  return [[FILE, text === "" ? RULE : `${text.trimEnd()}\n\n${RULE}`]];
}

function tracksSnapshots(folder: string): boolean {
  const tracked = attempt(() => ok(askGit(folder, ["ls-files", "--", "snapshots"])));
  return tracked.ok && tracked.value.output.length > 0;
}
