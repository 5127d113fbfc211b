import {
  type ConfigFormat,
  type ConfigurationTree,
  type Issue,
  isFromUtf16,
  issuesOf,
  type Source,
  withOwnMark,
} from "#model/index.js";
import { startOf } from "./issues.js";

const { error } = issuesOf("file");

const say = {
  utf16: error("utf-16", (encoding: string) => ({
    message: "The file is encoded in UTF-16 and was not read.",
    hint: `Save it as UTF-8 without a byte-order mark, or convert it with \`iconv -f ${encoding} -t UTF-8\`. In Windows PowerShell, \`>\` writes UTF-16, so copy files with \`scp\` instead.`,
  })),
  lineEnds: error("line-ends", () => ({
    message: "A line ends in a carriage return (CR) alone, so the file was not read.",
    hint: "Save it with LF line ends, or convert it with `mac2unix`.",
  })),
  conflict: error("conflict", () => ({
    message: "The file contains merge conflict markers and was not read.",
    hint: "Resolve the conflict between `<<<<<<<` and `>>>>>>>`, and remove the markers.",
  })),
} as const;

/** The start of UTF-16 text when decoded as UTF-8, and its name for iconv(1). */
const UTF_16 = [
  [/^\ufffd\ufffd(?:$|[^\0]{0,200}\0)/, "UTF-16"],
  [/^[^\0]\0[^\0]\0/, "UTF-16LE"],
  [/^\0[^\0]\0[^\0]/, "UTF-16BE"],
] as const;

/** A text without the byte-order mark at its start. */
export function withoutMark(text: string): string {
  return text.startsWith("\ufeff") ? text.slice(1) : text;
}

/**
 * The same file tree, and an error for each file read so far that is not valid text for its config format: UTF-16, CR line ends, or an
 * unfinished merge.
 */
export function watchSavedFiles(
  tree: ConfigurationTree,
  configFormat?: ConfigFormat,
): {
  readonly tree: ConfigurationTree;
  readonly errors: ReadonlyMap<string, Issue>;
} {
  const errors = new Map<string, Issue>();
  const read = (path: string): string | null => {
    const saved = tree.read(path);
    // netplan's libyaml and k3s's go-yaml go by the byte-order mark (yaml_parser_determine_encoding of both).
    const text = saved !== null && isYaml(configFormat, path) ? withOwnMark(saved) : saved;
    const error = text === null ? null : findSavedError(text, path, configFormat);
    if (error !== null) errors.set(path, error);
    return text;
  };
  return { tree: { ...tree, read }, errors };
}

/** The same for one text. A file of another program has no config format. */
export function findSavedError(text: string, path: string, configFormat?: ConfigFormat): Issue | null {
  return findUtf16(text, path) ?? findLoneReturn(text, path, configFormat) ?? findMergeConflict(text, path);
}

function isYaml(configFormat: ConfigFormat | undefined, path: string): boolean {
  return configFormat === "netplan" || (configFormat === "k3s" && /\.ya?ml$/.test(path));
}

/** YAML and systemd end a line at any CR, but our parsers do not; that of Nix does. Elsewhere, only a file without LF is suspect. */
function findLoneReturn(text: string, file: string, configFormat?: ConfigFormat): Issue | null {
  const at = text.search(/\r[ \t]*\S/);
  if (at === -1 || configFormat === "nixos") return null;
  return configFormat === "networkd" || isYaml(configFormat, file) || !text.trimEnd().includes("\n")
    ? say.lineEnds(lineAt(text, at, file))
    : null;
}

function lineAt(text: string, at: number, file: string): Source {
  return { file, line: text.slice(0, at).split("\n").length, column: 1 };
}

function findUtf16(text: string, file: string): Issue | null {
  const encoding = isFromUtf16(text) ? "UTF-16" : findUndecodedUtf16(text);
  return encoding === null ? null : say.utf16(startOf(file), encoding);
}

/** If a text is UTF-16 that was read as UTF-8, its encoding as iconv(1) names it. Only messages depend on this. */
export function findUndecodedUtf16(text: string): string | null {
  return UTF_16.find(([start]) => start.test(text))?.[1] ?? null;
}

/** The error for the first conflict markers that git or diff3 left in a text, or null. */
export function findMergeConflict(text: string, file: string): Issue | null {
  const at = text.includes("\n>>>>>>> ") ? text.search(/^<{7} /m) : -1;
  return at === -1 ? null : say.conflict(lineAt(text, at, file));
}
