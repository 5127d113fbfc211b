import { readFileSync } from "node:fs";
import { join } from "node:path";
import { tryRead } from "#model/index.js";

const FILE = ".gitignore";
const RULE = `# The live state of the hosts. In a new checkout, \`pointsman collect\` reads it again.
/snapshots/
`;

/** The directory's `.gitignore` with a rule for snapshots; nothing if it mentions them already. */
export function ignoreSnapshots(folder: string): readonly (readonly [path: string, text: string])[] {
  const text = tryRead(() => readFileSync(join(folder, FILE), "utf8")) ?? "";
  if (text.includes("snapshots")) return [];
  return [[FILE, text === "" ? RULE : `${text.trimEnd()}\n\n${RULE}`]];
}
