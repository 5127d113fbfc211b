import {
  describeReadings,
  type HostSubcommand,
  type JournalEntry,
  RECORD_STATES,
  type RunEvent,
} from "#apply/engine/index.js";
import { grouped } from "#model/index.js";
import { hostList, sentence, table } from "#model/text/index.js";
import { PLAIN, type TextStyle } from "../style-text.js";
import { describeEntry } from "./describe-entry.js";
import { describeNote } from "./describe-note.js";
import { nameRequest } from "./host-requests.js";
import { say } from "./messages.js";

/** The state of one host, with the seconds on its rollback timer. */
export type HostProgress = Pick<Extract<RunEvent, { kind: "host" }>, "state" | "secondsLeft"> & {
  readonly host: string;
};

/** What a run is waiting for: a gate, something else, or the answers to a request. */
export type RunActivity =
  | Extract<JournalEntry, { readonly kind: "intent" }>
  | Extract<RunEvent, { readonly kind: "gate" | "waiting" }>;

/** The line of the progress log for an entry, or null. Warnings and the cause of a failure are left to the summary. */
export function renderLogLine(entry: JournalEntry, hasPrompts: boolean): string | null {
  const text = logText(entry, hasPrompts);
  return text && `${entry.time.slice(11, 19)} ${text}`;
}

/** Other requests are logged only if they fail. */
const LOGGED: readonly HostSubcommand[] = ["arm", "switch", "confirm", "revert"];

function logText(entry: JournalEntry, hasPrompts: boolean): string | null {
  switch (entry.kind) {
    case "intent":
    case "end":
      return null;
    case "begin":
    case "resume":
      return describeEntry(entry);
    case "result": {
      const hosts = entry.hosts
        .filter(({ result }) => result !== "done" || LOGGED.includes(entry.verb))
        .map((each) => ({ ...each, note: "" }));
      return hosts.length === 0 ? null : describeEntry({ ...entry, hosts }, hostList);
    }
    case "gate":
      return describeEntry({ ...entry, what: [] });
    case "decision":
      return entry.decision === "confirm" ? null : describeEntry({ ...entry, why: "" });
    case "note": {
      const { place, text } = describeNote(entry);
      if (place === "question" && !hasPrompts)
        return `${sentence(text)}\n  Run \`pointsman confirm\` when ready.`;
      return place === "progress" ? text : null;
    }
  }
}

/** What the run is waiting for, and for how long. If that `isKnown`, it is not said again. */
export function describeActivity(event: RunActivity, isKnown = false): string {
  if (event.kind === "intent")
    return `Waiting for ${hostList(event.hosts, MOST_NAMED)} to ${nameRequest(event)}`;
  const limit = `up to ${Math.ceil(event.secondsLeft)} s`;
  if (event.kind === "waiting")
    return isKnown ? `Still waiting (${limit})` : `Waiting (${limit}): ${event.for}`;
  return `Testing connectivity (${limit}): ${isKnown ? "no change" : describeObstacle(event)}`;
}

/** What holds the run up, without the time. A probe that could not be sent says less than any other problem. */
export function describeObstacle(event: Exclude<RunActivity, { readonly kind: "intent" }>): string {
  if (event.kind === "waiting") return event.for;
  const { agreements, wanted, disagreements, problems = [], awaited } = event;
  const probes = disagreements.filter(({ observed }) => observed !== "not-measured" || problems.length === 0);
  const obstacles = [
    describeReadings(probes, 1).join(" "),
    ...problems.slice(0, 1),
    awaited && `waiting for ${awaited}`,
  ].filter(Boolean);
  return obstacles.join("; ") || `${Math.min(agreements, wanted)} of ${wanted} rounds passed`;
}

const STATES: Readonly<Record<HostProgress["state"], string>> = {
  ...RECORD_STATES,
  idle: "waiting",
  unreachable: "unreachable",
};

/** More entries would push the timer off the screen. */
const MOST_NAMED = 3;

/** One line for each state, with its hosts and the first of their rollback timers. */
export function renderHostLines(hosts: readonly HostProgress[], style: TextStyle = PLAIN): readonly string[] {
  const rows = grouped(hosts, ({ state, secondsLeft }) => `${state} ${secondsLeft === null}`).map((same) => {
    const [{ state, secondsLeft }] = same;
    const timer = secondsLeft === null ? "" : `; ${say.timer(same)}`;
    return [
      `  ${style.bold(
        hostList(
          same.map(({ host }) => host),
          MOST_NAMED,
        ),
      )}`,
      colour(state, style)(STATES[state]) + timer,
    ];
  });
  return table(rows);
}

function colour(state: HostProgress["state"], style: TextStyle): (text: string) => string {
  if (state === "confirmed") return style.green;
  if (state === "failed" || state === "unreachable") return style.red;
  return state === "idle" ? style.faint : style.yellow;
}
