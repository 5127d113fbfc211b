import { type JournalEntry, type LoginErrors, stateFolderOf } from "#apply/engine/index.js";
import { grouped, hostId, STATE_FOLDER } from "#model/index.js";
import { hostList } from "#model/text/index.js";
import { wrap } from "../layout.js";
import { PLAIN, type TextStyle } from "../style-text.js";
import { nameRecord } from "./describe-entry.js";
import { describeState } from "./describe-phases.js";
import { type HOST_STATES, say } from "./messages.js";
import { type HostStory, tellRecords } from "./run-story.js";

/** A record that is still open on a host, and its remaining time. */
export interface OpenRecord {
  readonly host: string;
  readonly record: string;
  /** As reported by the journal or the host. `confirmed` has no rollback timer, and `failed` at most that of its next attempt. */
  readonly state: keyof typeof HOST_STATES;
  /** Seconds until the host rolls back automatically; null if unknown. */
  readonly secondsLeft: number | null;
  /** `no-timer`: its rollback timer has expired, or the host reports that it is not running. */
  readonly reason?: "no-timer";
  /** The directory of its host program. */
  readonly folder: string;
}

/** The records that the journal leaves open: sent to a host, and not known to be confirmed or rolled back. */
export function openRecords(
  entries: readonly JournalEntry[],
  secondsLeft: ReadonlyMap<string, number> = new Map(),
): readonly OpenRecord[] {
  const [begin] = entries;
  return tellRecords(entries).flatMap((story) => {
    const { host, record } = story;
    const isOpen = story.state === "armed" || story.state === "switched" || story.state === "unclear";
    const state = stateOf(story, entries);
    const folder = begin?.kind === "begin" ? stateFolderOf(begin.program, host) : STATE_FOLDER;
    if (!isOpen) return [];
    const open = { host, record, state, secondsLeft: secondsLeft.get(host) ?? null, folder };
    return [hasExpired(story, entries) ? { ...open, secondsLeft: null, reason: "no-timer" as const } : open];
  });
}

/** A run that asks a silent host to roll back a second time ends only after that host's timer, unless it is interrupted. */
function hasExpired({ host, record }: HostStory, entries: readonly JournalEntry[]): boolean {
  const unanswered = entries.filter(
    (entry) =>
      entry.kind === "result" &&
      entry.verb === "revert" &&
      entry.record === record &&
      entry.hosts.some(
        (each) => each.host === host && (each.result === "unknown" || each.result === "unreachable"),
      ),
  );
  const end = entries.findLast((entry) => entry.kind === "end" && entry.outcome.kind !== "left");
  return unanswered.filter(({ seq }) => seq < (end?.seq ?? 0)).length > 1;
}

/** A confirmed host stays confirmed until it reports a rollback. */
function stateOf(story: HostStory, entries: readonly JournalEntry[]): OpenRecord["state"] {
  if (story.reason === "revert-failed") return "failed";
  const wasConfirmed = entries.some(
    (entry) =>
      entry.kind === "result" &&
      entry.verb === "confirm" &&
      entry.record === story.record &&
      entry.hosts.some(({ host, result }) => host === story.host && result === "done"),
  );
  return wasConfirmed ? "confirmed" : story.state;
}

/**
 * What is armed and until when, and how to roll back or keep each host's change on its console without Pointsman. Empty if nothing is
 * open. A host that is only cut off by its jump host needs no visit.
 */
export function renderByHand(
  open: readonly OpenRecord[],
  style: TextStyle = PLAIN,
  lost?: LoginErrors,
): string {
  if (open.length === 0) return "";
  const hostsOf = (same: readonly OpenRecord[]): string => hostList(same.map(({ host }) => host));
  const states = grouped(
    open,
    (one) => `${one.record} ${one.state} ${hasTimer(one)} ${one.secondsLeft === null}`,
  ).map((same) => {
    const [first] = same;
    const timer = hasTimer(first) ? say.timer(same) : say.noTimer(first.state);
    return `  ${nameRecord(first.record)} on ${hostsOf(same)}: ${describeState(first.record, first.state)}; ${timer}`;
  });
  const toVisit = open.filter(({ host }) => lost?.get(hostId(host))?.jump === undefined);
  const commands = grouped(toVisit, (one) => `${one.record} ${one.folder} ${hasTimer(one)}`).flatMap(
    (same) => [
      wrap(style.bold(`To recover manually, run as root on the console of ${hostsOf(same)}:`), style),
      ...say
        .byHandCommands(same[0].record, hasTimer(same[0]))
        .map(
          ([words, purpose]) =>
            `  sh ${same[0].folder}/pointsman-host ${words}  ${style.faint(`# ${purpose}`)}`,
        ),
    ],
  );
  return `${[style.bold("Unfinished changes:"), wrap(states.join("\n"), style), ...commands].join("\n")}\n`;
}

function hasTimer({ state, reason }: OpenRecord): boolean {
  return state !== "failed" && state !== "confirmed" && reason !== "no-timer";
}
