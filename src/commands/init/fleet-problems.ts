import { parseFleet } from "#formats/fleet/index.js";
import { openFleetFile } from "#hosts/discover/index.js";
import { FLEET_FILE } from "#workspace/index.js";

/** What the reader of fleet files refuses, each with its line. */
export function problemsOf(text: string): readonly string[] {
  const parsed = parseFleet(text, FLEET_FILE);
  return parsed.ok ? [] : parsed.error.map(({ message, source }) => `${source?.line ?? 1}: ${message}`);
}

/** Whether an update takes from a file that it can be read as a fleet, or at least be updated again. null: there was none. */
export function isSpoilt(before: string | null, after: string): boolean {
  if (before === null) return false;
  return !openFleetFile(after).ok || (problemsOf(before).length === 0 && problemsOf(after).length > 0);
}
