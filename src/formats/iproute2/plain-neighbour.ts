import { wordsOf } from "./plain-words.js";
import type { RawNeighbour } from "./schema.js";

const STATES: ReadonlySet<string> = new Set([
  "PERMANENT",
  "NOARP",
  "REACHABLE",
  "STALE",
  "NONE",
  "INCOMPLETE",
  "DELAY",
  "PROBE",
  "FAILED",
]);

/** Reads a line of `ip neigh show`, iproute2's or busybox's, as what `ip -j neigh show` would have printed; null for any other line. */
export function parsePlainNeighbour(line: string): RawNeighbour | null {
  const words = wordsOf(line);
  const entry: RawNeighbour = { dst: words.take(), dev: "", state: [] };
  while (words.peek() !== "") {
    const key = words.take();
    if (key === "dev") entry.dev = words.take();
    else if (key === "lladdr") entry.lladdr = words.take();
    else if (key === "proxy") entry.proxy = null;
    else if (STATES.has(key)) entry.state.push(key);
  }
  return entry.dev === "" ? null : entry;
}
