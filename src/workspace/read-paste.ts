import { existsSync, readFileSync, statSync } from "node:fs";
import { join } from "node:path";
import { withoutMark } from "#formats/reading/index.js";
import { attempt, err, type Failure, InputError, need, ok, type Result } from "#model/index.js";
import type { PastedText } from "#monitor/diagnose/index.js";
import { decodeText } from "./decode-text.js";
import { entriesOf } from "./find-working-state.js";
import { broken, openFolderTree } from "./folder-tree.js";
import { say } from "./messages.js";

/** The limit for all files together: one day of a busy journal. */
export const MAX_PASTE = { bytes: 16 * 1024 * 1024, lines: 200_000 };

/** Reads files, and all files under directories, and appends `text`. Files in `FOLDER/NAME/` are the output of the host `NAME`. */
export function readPastes(paths: readonly string[], text?: string): Result<readonly PastedText[], Failure> {
  const left = { ...MAX_PASTE };
  const spend = (file: string, kind: keyof typeof left, amount: number): void => {
    left[kind] -= amount;
    if (left[kind] < 0) throw new InputError(say.pasteTooLong(file, MAX_PASTE));
  };
  const read = (file: string): string => {
    const stats = reading(file, () => statSync(file));
    if (!stats.isFile()) throw new InputError(say.pasteIsNoFile(file));
    spend(file, "bytes", stats.size);
    const bytes = reading(file, () => readFileSync(file));
    return need(decodePaste(bytes, file));
  };
  return attempt(() => {
    spend("-", "bytes", text?.length ?? 0);
    const files = paths.flatMap(listFiles).map((each) => ({ ...each, text: read(each.file) }));
    const texts = text === undefined ? files : [...files, { file: "-", host: null, text }];
    for (const each of texts)
      spend(each.file, "lines", each.text.split(/\r\n?|\n/, MAX_PASTE.lines + 2).length - 1);
    return ok(texts);
  });
}

/** Whether a path is a snapshot directory (docs/snapshot.md) rather than a directory of pasted output. */
export function isSnapshotFolder(path: string): boolean {
  return entriesOf(join(path, "hosts")).some((host) => existsSync(join(path, "hosts", host, "addr.json")));
}

/** UTF-8, or UTF-16 as PowerShell's `>` writes it. */
export function decodePaste(bytes: Uint8Array, file: string): Result<string, Failure> {
  const decoded = decodeText(Buffer.from(bytes), file);
  if (!decoded.ok) return decoded;
  const text = withoutMark(decoded.value);
  return text.slice(0, 1024).includes("\0") ? err(say.pasteIsNoText(file)) : ok(text);
}

function listFiles(path: string): readonly { readonly file: string; readonly host: string | null }[] {
  const stats = reading(path, () => statSync(path, { throwIfNoEntry: false }));
  if (stats === undefined) throw new InputError(say.missing("file or directory", path));
  if (!stats.isDirectory()) return [{ file: path, host: null }];
  return need(openFolderTree(path))
    .list(".")
    .filter((file) => !/(?:^|\/)\./.test(file))
    .map((file) => ({ file: join(path, file), host: /^([^/]+)\//.exec(file)?.[1] ?? null }));
}

function reading<T>(path: string, read: () => T): T {
  try {
    return read();
  } catch (error) {
    throw new InputError(broken(error, path), error);
  }
}
