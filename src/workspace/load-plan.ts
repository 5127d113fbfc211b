import type { Failure, Result } from "#model/index.js";
import { parsePlanFile, type ReadPlan } from "#plan/file/index.js";
import { MAX_SNAPSHOT_BYTES, readNamedFile } from "./folder-tree.js";
import { readPackageVersion } from "./package-version.js";

/** Reads a plan file; nothing is proved again. */
export function loadPlan(path: string): Result<ReadPlan, Failure> {
  const text = readNamedFile(path, "plan file", MAX_SNAPSHOT_BYTES);
  return text.ok ? parsePlanFile(text.value, path, readPackageVersion()) : text;
}
