import { isUtf8 } from "node:buffer";
import { dirname, isAbsolute, join, normalize } from "node:path";
import { isPrivateSource } from "#disk/index.js";
import type { SourceFile, SourceFiles } from "#edit/change-file/index.js";
import type { RequestedChange } from "#formats/change/index.js";
import { err, type Failure, failure, formatSource, ok, type Result } from "#model/index.js";
import { MAX_GUARDED_BYTES } from "#plan/guarded/index.js";
import { readNamedBytes } from "./folder-tree.js";
import { namePlace } from "./name-places.js";

/** Reads the files that a change file copies. */
export function readSources({ entries }: RequestedChange, fleetFile: string): Result<SourceFiles, Failure> {
  const sources = new Map<string, SourceFile>();
  for (const { from, source } of entries.flatMap((entry) => (entry.kind === "work" ? entry.files : []))) {
    if (from === null) continue;
    const place = placeOfSource(source.file, from);
    const where = formatSource(source);
    const bytes = readNamedBytes(place, "source file", MAX_GUARDED_BYTES);
    if (!bytes.ok) return err({ ...bytes.error, where });
    if (!isUtf8(bytes.value)) {
      const hint = "Save it as UTF-8. Binary files cannot be copied.";
      return err(failure("refused", `\`${place}\` is not UTF-8 text.`, { where, hint }));
    }
    sources.set(from, {
      path: namePlace(dirname(fleetFile), place),
      text: bytes.value.toString(),
      ...(isPrivateSource(place, dirname(source.file)) && { isPrivate: true }),
    });
  }
  return ok(sources);
}

/** A `from` is relative to its change file. */
export function placeOfSource(changeFile: string, from: string): string {
  return isAbsolute(from) ? normalize(from) : join(dirname(changeFile), from);
}
