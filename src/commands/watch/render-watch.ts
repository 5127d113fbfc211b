import { plural, quoted } from "#model/text/index.js";
import type { Accepted } from "./accept.js";
import { indent, linesOf } from "./render-event.js";
import type { WatchStatus } from "./silence.js";

const MOST_LINES = 50;

/** What `watch accept` prints. */
export function renderAccepted({ hosts, missing, changes }: Accepted): string {
  const more = changes.length - MOST_LINES;
  return linesOf([
    `Accepted the state of ${plural(hosts.length, "host")}, with ${plural(changes.length, "difference")}.`,
    ...changes.slice(0, MOST_LINES).map(indent),
    ...(more > 0 ? [indent(`and ${more} more`)] : []),
    ...(missing.length > 0
      ? [`Could not get the state of ${quoted(missing)}. The old baseline is kept there.`]
      : []),
  ]);
}

/** What `watch status` prints. */
export function renderStatus({ fleet, pid, alarms, silences }: WatchStatus): string {
  const open = plural(alarms.length, "alert");
  return linesOf([
    pid === null
      ? `No watch of \`${fleet}\` is running. The last one stopped with ${open} firing.`
      : `${open} firing in \`${fleet}\` (watched by process ${pid}).`,
    ...alarms.map(({ sinceMs, isSilenced, summary }) =>
      indent(`since ${new Date(sinceMs).toISOString()}${isSilenced ? " (silenced)" : ""}: ${summary}`),
    ),
    ...silences.map(({ summary }) => summary),
  ]);
}
