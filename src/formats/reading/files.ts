import type { ConfigurationTree } from "#model/index.js";

/**
 * The files directly in a directory whose paths match a pattern, sorted by name. Those whose names start with a dot are left out, as by
 * glob(3) and systemd.
 */
export function filesIn(tree: ConfigurationTree, path: string, pattern: RegExp): readonly string[] {
  return allFilesIn(tree, path, pattern).filter((file) => !baseName(file).startsWith("."));
}

/** The same, with the hidden files. */
export function allFilesIn(tree: ConfigurationTree, path: string, pattern: RegExp): readonly string[] {
  const folder = path.replace(/\/+$/, "");
  const depth = folder === "" || folder === "." ? 1 : folder.split("/").length + 1;
  const files = tree.list(path).filter((file) => pattern.test(file) && file.split("/").length === depth);
  return files.sort();
}

/** The last part of a path. */
export function baseName(path: string): string {
  return path.slice(path.lastIndexOf("/") + 1);
}
