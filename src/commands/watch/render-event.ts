import type { WatchEvent } from "#monitor/watch/index.js";

/** The summaries of all other events need no label. */
const LABELS: Partial<Record<WatchEvent["event"], string>> = { alarm: "Alert: ", update: "Still firing: " };

/** Renders an event for the operator: one line, with an alert's details below it. */
export function renderEvent({ at, event, summary, silenced, details = [] }: WatchEvent): string {
  const label = `${LABELS[event] ?? ""}${silenced === true ? "(silenced) " : ""}`;
  return linesOf([`${at.replace(/\.\d+Z$/, "Z")} ${label}${summary}`, ...details.slice(1, 5).map(indent)]);
}

/** Marks a line as a detail of the one above. */
export function indent(line: string): string {
  return `  ${line}`;
}

/** Text from a host or the operator cannot start a new line. */
export function linesOf(lines: readonly string[]): string {
  return lines.map((line) => `${line.replace(/\p{Cc}+/gu, " ")}\n`).join("");
}
