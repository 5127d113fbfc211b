import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { maskSecrets } from "#formats/secrets/index.js";
import { sha256Of } from "#model/index.js";

/** The copy of one configuration file, relative to the working directory. */
export interface CopiedFile {
  readonly path: string;
  readonly text: string;
}

/** What happens to the existing copies. */
export interface ComparedCopies {
  readonly written: readonly CopiedFile[];
  readonly removed: readonly string[];
  /** By path: files that are new, changed or deleted on the host, or were edited locally and are kept. */
  readonly notes: readonly CopyNote[];
}

export interface CopyNote {
  readonly kind: "added" | "changed" | "removed" | "kept";
  readonly path: string;
}

/**
 * Compares new copies with the existing ones. `digests` come from the last run. A copy with a different digest was edited by the
 * operator, and is left alone unless it matches the host's current file. Replacing a placeholder with its secret does not count as an
 * edit. The unedited copies of `removedHosts` are removed.
 */
export function compareCopies(
  folder: string,
  copies: readonly CopiedFile[],
  digests: Readonly<Record<string, string>>,
  removedHosts: readonly string[] = [],
): ComparedCopies {
  const written: CopiedFile[] = [];
  const notes: CopyNote[] = [];
  for (const copy of copies) {
    const kind = compareCopy(copy, readHere(folder, copy.path), digests[copy.path]);
    if (kind === null) continue;
    notes.push({ kind, path: copy.path });
    if (kind !== "kept") written.push(copy);
  }
  const hosts = new Set([...copies.map(({ path }) => hostOf(path)), ...removedHosts]);
  const held = new Set(copies.map(({ path }) => path));
  const removed = Object.keys(digests).filter((path) => {
    const current = held.has(path) || !hosts.has(hostOf(path)) ? null : readHere(folder, path);
    return current !== null && sha256Of(current) === digests[path];
  });
  return {
    written,
    removed,
    notes: [...notes, ...removed.map((path): CopyNote => ({ kind: "removed", path }))],
  };
}

/** null if there is nothing to do. A copy that is still as it was written is also replaced if it has a secret that is masked now. */
function compareCopy(
  copy: CopiedFile,
  current: string | null,
  digest: string | undefined,
): CopyNote["kind"] | null {
  if (current === null) return "added";
  if (current === copy.text) return null;
  if (sha256Of(current) === digest) return "changed";
  const masked = maskSecrets(copy.path, current);
  if (masked === copy.text) return null;
  return sha256Of(masked) === digest ? "changed" : "kept";
}

function hostOf(path: string): string {
  return path.split("/")[1] ?? "";
}

function readHere(folder: string, path: string): string | null {
  const file = join(folder, path);
  return existsSync(file) ? readFileSync(file, "utf8") : null;
}
