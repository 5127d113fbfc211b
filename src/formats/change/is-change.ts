import { entryOf, parseYaml } from "#formats/yaml/index.js";
import { entryKey } from "./normalize.js";

/**
 * Whether a file is meant as a change file, whatever its name, and even if it has errors. Other programs' lists of `changes` are not:
 * their entries have none of our keys.
 */
export function isMeantAsChange(text: string, file: string): boolean {
  if (!/\bchanges["']?\s*:/.test(text)) return false;
  const { tree } = parseYaml(text, file);
  if (tree === null)
    return /\.ya?ml$/.test(file) && /^changes:/m.test(text) && /^version: *1\s*$/m.test(text);
  const changes = tree.kind === "map" ? entryOf(tree, "changes")?.value : undefined;
  if (changes === undefined) return false;
  return (changes.kind === "list" ? changes.items : [changes]).some(
    (entry) =>
      entry.kind === "map" && entry.entries.some(({ key }) => SUBJECTS.includes(entryKey(key) ?? "")),
  );
}

/** Each entry has one of these keys. */
const SUBJECTS: readonly string[] = ["hosts", "cluster", "renumber"];
