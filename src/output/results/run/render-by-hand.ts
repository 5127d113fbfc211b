import { type JournalEntry, stateFolderOf } from "#apply/engine/index.js";
import { grouped, STATE_FOLDER } from "#model/index.js";
import { plural } from "#model/text/index.js";
import { PLAIN, type TextStyle } from "../style-text.js";
import { say } from "./messages.js";
import { type HostStory, tellRecords } from "./run-story.js";

/** A record that a host still keeps open, and how long. */
export interface OpenRecord {
  readonly host: string;
  readonly record: string;
  /** As the journal or the host says it; `confirmed` and `failed` have no dead-man. */
  readonly state: string;
  /** Seconds until the host takes it back by itself; null where nobody knows. */
  readonly secondsLeft: number | null;
  /** Where its host program lies. */
  readonly folder: string;
}

/** What the journal leaves open: told to a host, and neither confirmed nor taken back for certain. */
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
    return isOpen ? [{ host, record, state, secondsLeft: secondsLeft.get(host) ?? null, folder }] : [];
  });
}

/** A host that was confirmed stays so until it is heard to have gone back. */
function stateOf(story: HostStory, entries: readonly JournalEntry[]): string {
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

/** What is armed and until when, and how each host is taken back or kept on its console without Pointsman; empty where nothing is open. */
export function renderByHand(open: readonly OpenRecord[], style: TextStyle = PLAIN): string {
  if (open.length === 0) return "";
  const places = grouped(open, (one) => `${one.record} ${one.folder} ${hasDeadMan(one)}`);
  const lines = [
    style.bold(`Open on ${plural(new Set(open.map(({ host }) => host)).size, "host")}:`),
    ...open.map((one) => `  ${one.host}  ${one.state}, ${describeLeft(one)} (${one.record})`),
    style.bold("By hand, as root on the console of each of them, without Pointsman:"),
    ...places.flatMap((place) => [
      `  on ${place.map(({ host }) => host).join(", ")}:`,
      ...say
        .byHandCommands(place[0].record, place[0].folder, hasDeadMan(place[0]))
        .map(({ command, does }) => `    ${command}  ${style.faint(`# ${does}`)}`),
    ]),
  ];
  return `${lines.join("\n")}\n`;
}

function hasDeadMan({ state }: OpenRecord): boolean {
  return state !== "failed" && state !== "confirmed";
}

function describeLeft(open: OpenRecord): string {
  const { secondsLeft } = open;
  if (!hasDeadMan(open)) return "and no timer takes it back";
  if (secondsLeft === null) return "taken back by the host itself when its time is up";
  return secondsLeft <= 0
    ? "its time is up: the host takes it back by itself"
    : `taken back by the host itself in ${Math.ceil(secondsLeft)} s`;
}
