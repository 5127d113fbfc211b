import type { LoadedFleet } from "#derive/index.js";
import { parseFleet } from "#formats/fleet/index.js";
import { err, type Failure, failureOfIssues, type Result } from "#model/index.js";
import { readNamedFile } from "./folder-tree.js";

/** Reads a fleet file; its places start with the path as it is given here. */
export function loadFleet(file: string): Result<LoadedFleet, Failure> {
  const text = readNamedFile(file, "fleet file");
  if (!text.ok) return text;
  const parsed = parseFleet(text.value, file);
  if (parsed.ok) return parsed;
  return err(failureOfIssues(parsed.error, ""));
}
