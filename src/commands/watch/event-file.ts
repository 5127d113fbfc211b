import { appendFileSync, existsSync, readFileSync, renameSync, statSync } from "node:fs";
import { tryParseJson } from "#model/index.js";
import type { WatchEvent } from "#monitor/watch/index.js";

/** Beyond this the file becomes `.1`, in the place of the one before. */
const MOST_BYTES = 16 * 2 ** 20;

/** Appends events, one a line; they are on disk afterwards. */
export function appendEvents(path: string, events: readonly WatchEvent[]): void {
  if (events.length === 0) return;
  if ((statSync(path, { throwIfNoEntry: false })?.size ?? 0) > MOST_BYTES) renameSync(path, `${path}.1`);
  appendFileSync(path, events.map(lineOf).join(""), { mode: 0o600, flush: true });
}

/** Those of the events that the file does not have. A line that was cut short gets its end, so that the next one stands alone. */
export function findUnwritten(path: string, events: readonly WatchEvent[]): readonly WatchEvent[] {
  if (events.length === 0 || !existsSync(path)) return events;
  const text = readFileSync(path, "utf8");
  if (text !== "" && !text.endsWith("\n")) appendFileSync(path, "\n");
  const has = ({ seq, at }: WatchEvent): boolean => {
    const start = text.lastIndexOf(`"seq":${seq},"at":"${at}"`);
    const end = text.indexOf("\n", start);
    const line = text.slice(text.lastIndexOf("\n", start) + 1, end < 0 ? undefined : end);
    return start >= 0 && tryParseJson(line) !== undefined;
  };
  return events.filter((event) => !has(event));
}

function lineOf({ schemaVersion, seq, at, ...rest }: WatchEvent): string {
  return `${JSON.stringify({ schemaVersion, seq, at, ...rest })}\n`;
}
