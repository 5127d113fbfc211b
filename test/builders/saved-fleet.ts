import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { onTestFinished } from "vitest";
import type { Failure, Result } from "#model/index.js";

/** A directory that contains these files for the duration of the test. */
export function saveFiles(files: Readonly<Record<string, string | Buffer>>): string {
  const folder = mkdtempSync(join(tmpdir(), "pointsman-saved-"));
  onTestFinished(() => rmSync(folder, { recursive: true, force: true }));
  for (const [path, content] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, path)), { recursive: true });
    writeFileSync(join(folder, path), content);
  }
  return folder;
}

/** Returns the value, or throws with the failure's message. */
export function need<T>(result: Result<T, Failure>): T {
  if (result.ok) return result.value;
  const { where, message, hint } = result.error;
  throw new Error(`${where} ${message} ${hint}`);
}
