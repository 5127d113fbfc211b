import { holdsSecret, SECRET_MARK } from "#formats/secrets/index.js";
import { type RequestedFile, sha256Of, slowDigestOf } from "#model/index.js";
import type { GuardedStep } from "#plan/file/index.js";

/** How a plan shows the change to a file. */
export interface FileDisplay {
  /** The lines of a unified diff, without its header. */
  readonly diffLines: (before: string, after: string) => readonly string[];
  /** null hides the whole file. */
  readonly mask: (at: string, text: string) => string | null;
}

/** A file as a plan stores it: digests, and the diff without secrets. */
export function storeFile(file: RequestedFile, display: FileDisplay): GuardedStep["files"][number] {
  const { at, path, text, old, mode, owner } = file;
  const needsMode = text !== null && old === undefined && mode === undefined;
  const digestOf = (own: string): string =>
    own === "" || display.mask(at, own) === own ? sha256Of(own) : slowDigestOf(own);
  return {
    at,
    source: text === null ? null : { path, sha256: digestOf(text) },
    ...(old !== undefined && { before: digestOf(old) }),
    ...(mode !== undefined && { mode }),
    ...(needsMode && (file.isPrivate || holdsSecret(at, text)) && { isPrivate: true }),
    ...(owner !== undefined && { owner }),
    diff: maskDiff(file, display),
  };
}

/** A file that lasts only during the run. No config directory has its text, so the plan does, without secrets. `apply` puts those back. */
export function storeTemporaryFile(
  file: RequestedFile & { readonly text: string },
  display: FileDisplay,
): GuardedStep["files"][number] {
  const text = display.mask(file.at, file.text) ?? SECRET_MARK;
  return { ...storeFile(file, display), source: { path: file.path, sha256: sha256Of(text), text } };
}

/** The diff of a file without its secrets. As in diff(1), a remark starts with a backslash. */
export function maskDiff({ at, old = "", text }: RequestedFile, { diffLines, mask }: FileDisplay): string[] {
  const young = text ?? "";
  if (old === young) return [];
  // No text has no secret, whatever the file is called.
  const before = old === "" ? "" : mask(at, old);
  const after = young === "" ? "" : mask(at, young);
  if (before === null || after === null) return ["\\ The whole file may be a secret, and is not shown"];
  const hidden = (real: string, masked: string): string => {
    const shown = new Set(masked.split("\n"));
    return real
      .split("\n")
      .filter((line) => !shown.has(line))
      .join("\n");
  };
  const changesSecret = old !== "" && young !== "" && hidden(old, before) !== hidden(young, after);
  return [...diffLines(before, after), ...(changesSecret ? ["\\ A line with a secret changes"] : [])];
}
