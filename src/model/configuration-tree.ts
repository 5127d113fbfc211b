import type { HostFacts } from "./host-facts.js";

/**
 * Read access to one tree of configuration files (a directory or a git revision); paths are relative with forward slashes. The caller
 * owns the I/O.
 */
export interface ConfigurationTree {
  /** The text of a file, or null if it does not exist. Invalid UTF-8 becomes U+FFFD; see also `UTF_16_MARK`. */
  readonly read: (path: string) => string | null;
  /** The paths of the files below a directory, sorted, or an empty list. */
  readonly list: (folder: string) => readonly string[];
  /** The host for which the files are read; missing where they are read alone. */
  readonly host?: HostFacts | undefined;
}

/** New texts of files by their paths; null deletes a file. */
export type FileTexts = ReadonlyMap<string, string | null>;

/** A file tree with files changed, created or deleted; the underlying one is not touched. `texts` must not change while it is in use. */
export function overlayTree(tree: ConfigurationTree, texts: FileTexts): ConfigurationTree {
  const read = (path: string): string | null =>
    texts.has(path) ? (texts.get(path) ?? null) : tree.read(path);
  let sorted: readonly string[] | undefined;
  const list = (folder: string): readonly string[] => {
    sorted ??= [...texts.keys()].sort();
    const start = `${folder}/`.replace(/\/+/g, "/").replace(/^\.\//, "");
    const created = listStartingWith(sorted, start).filter((path) => tree.read(path) === null);
    return [...tree.list(folder), ...created].filter((path) => texts.get(path) !== null).sort();
  };
  return { read, list, host: tree.host };
}

/** A binary search, since a change may edit a file of every host, and each host lists many directories. */
function listStartingWith(sorted: readonly string[], start: string): readonly string[] {
  let [first, end] = [0, sorted.length];
  while (first < end) {
    const middle = (first + end) >> 1;
    if ((sorted[middle] ?? "") < start) first = middle + 1;
    else end = middle;
  }
  while (sorted[end]?.startsWith(start)) end += 1;
  return sorted.slice(first, end);
}

/** Stands for the byte-order mark at the start of a host's file that was decoded from UTF-16: its text is not its bytes. */
export const UTF_16_MARK = "\ufffe";

/** Whether a text from a file tree was decoded from UTF-16. */
export function isFromUtf16(text: string | null): boolean {
  return text?.startsWith(UTF_16_MARK) === true;
}

/** A text from a file tree, with its file's own byte-order mark. */
export function withOwnMark(text: string): string {
  return isFromUtf16(text) ? `\ufeff${text.slice(1)}` : text;
}

/** The files as a file tree for readers. */
export function treeOf(files: ReadonlyMap<string, string>): ConfigurationTree {
  return {
    read: (path) => files.get(path) ?? null,
    list: (folder) => [...files.keys()].filter((path) => path.startsWith(`${folder}/`)).sort(),
  };
}
