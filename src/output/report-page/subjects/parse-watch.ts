import { z } from "zod";
import { err, type Failure, ok, type Result } from "#model/index.js";
import { eventSchema } from "#monitor/watch/index.js";
import { say } from "./messages.js";
import { parseJson } from "./parse-json.js";

const written = eventSchema.shape;
const flow = written.flows.unwrap().element;

/** More lenient than what a watch writes: later versions may add events, and other programs may write such lines. */
const event = eventSchema
  .omit({ seq: true, kind: true, details: true })
  .extend({
    at: z.iso.datetime({ offset: true }),
    event: z.string(),
    hosts: written.hosts.unwrap().default([]),
    silenced: written.silenced.unwrap().default(false),
    flows: z.array(flow.extend({ expected: flow.shape.expected.default("delivered") })).default([]),
  })
  .transform(({ at, ...rest }) => ({ ...rest, atMs: Date.parse(at) }));

/** One line that a watch wrote. */
export type ReportedEvent = z.infer<typeof event>;

/** Parses the events of a watch, oldest first. An unterminated last line is skipped, since the watch may still be writing it. */
export function parseWatch(text: string, path: string): Result<readonly ReportedEvent[], Failure> {
  const lines = text.split(/\r\n?|\n/);
  const events: ReportedEvent[] = [];
  for (const [index, line] of lines.entries()) {
    if (line.trim() === "") continue;
    const parsed = parseJson(line, event);
    if (parsed.ok) events.push(parsed.value);
    else if (parsed.error.isObject || index < lines.length - 1 || events.length === 0)
      return err(say.noEvent(path, index + 1, parsed.error.found));
  }
  if (events.length === 0) return err(say.noEvent(path, 1, "the file is empty"));
  return ok(events.sort((a, b) => a.atMs - b.atMs));
}

/** An alert and the time it cleared, which is null if it never did. */
export interface ReportedAlert {
  readonly raised: ReportedEvent;
  readonly clearedMs: number | null;
}

/** The alerts of a watch. An alert that fires again while open, as after a restart, counts once. */
export function listAlerts(events: readonly ReportedEvent[]): readonly ReportedAlert[] {
  const alerts: { raised: ReportedEvent; clearedMs: number | null }[] = [];
  const open = new Map<string, (typeof alerts)[number]>();
  for (const each of events) {
    const key = each.key ?? each.summary;
    const known = open.get(key);
    if (each.event === "alarm" && known === undefined) {
      const alert = { raised: each, clearedMs: null };
      alerts.push(alert);
      open.set(key, alert);
    } else if (each.event === "alarm" && known?.raised.silenced === true && !each.silenced) {
      known.raised = { ...known.raised, silenced: false };
    } else if (each.event === "clear" && known !== undefined) {
      known.clearedMs = each.atMs;
      open.delete(key);
    }
  }
  return alerts;
}

/** The events of a period, preceded by the alerts that were open at its start. */
export function cutWatch(
  events: readonly ReportedEvent[],
  sinceMs: number,
  untilMs: number,
): readonly ReportedEvent[] {
  const earlier = listAlerts(events.filter(({ atMs }) => atMs < sinceMs));
  return [
    ...earlier.flatMap(({ raised, clearedMs }) => (clearedMs === null ? [raised] : [])),
    ...events.filter(({ atMs }) => atMs >= sinceMs && atMs <= untilMs),
  ];
}
