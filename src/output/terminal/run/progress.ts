import type { RunEvent } from "#apply/engine/index.js";
import { displayWidth } from "#model/text/index.js";
import {
  describeActivity,
  describeObstacle,
  describePosition,
  type HostProgress,
  type RunActivity,
  type RunOutline,
  renderHostLines,
  renderLogLine,
  wrap,
} from "#output/results/index.js";
import type { Terminal } from "../terminal.js";
import { say } from "./messages.js";
import { RunTracker } from "./run-tracker.js";

const TICK_MS = 1000;

/** The longest silence on plain lines. */
const SILENCE_MS = 30_000;

/** Lines up text with the end of a log line's timestamp. */
const INDENT = " ".repeat("00:00:00 ".length);

/**
 * Shows a run until it is closed: a log of what has happened, and a status of where the run is. A terminal redraws the status below the
 * log. Elsewhere it is printed whenever the log has been silent for a while.
 */
export class Progress {
  readonly #terminal: Terminal;
  readonly #now: () => number;
  readonly #timer: NodeJS.Timeout;
  /** The waits that were logged since the last step. */
  readonly #waits = new Set<string>();
  /** The last obstacle that plain lines have named. */
  #obstacle = "";
  #tracker: RunTracker;
  #stages: RunOutline = [];
  #title = "";
  #printedMs: number;
  #drawn = 0;
  #state: "shown" | "held" | "closed" = "shown";

  constructor(terminal: Terminal, now: () => number = (): number => performance.now()) {
    this.#terminal = terminal;
    this.#now = now;
    this.#tracker = new RunTracker(now);
    this.#printedMs = now();
    this.#timer = setInterval(() => this.#tick(), TICK_MS).unref();
  }

  /** Starts over, for a run of these stages. A title is the first line of the status. */
  expect(stages: RunOutline, title = ""): void {
    this.#stages = stages;
    this.#title = title;
    this.#tracker = new RunTracker(this.#now);
  }

  /** Logs an event, and updates the status. */
  show(event: RunEvent): void {
    const before = this.#tracker.position();
    this.#tracker.learn(event);
    const heading = this.#tracker.position() === before ? [] : this.#heading();
    const steps = [
      ...heading.map((line) => wrap(line, this.#terminal.style)),
      ...logLines(event, this.#terminal),
    ];
    if (steps.length > 0) this.#waits.clear();
    this.#write([...steps, ...this.#announceWait()]);
  }

  /** Updates only the status. */
  follow(event: RunEvent): void {
    this.#tracker.learn(event);
    this.#write([]);
  }

  /** Adds wrapped prose to the log. */
  readonly say = (text: string): void => this.print(wrap(text, this.#terminal.style));

  /** The same for text that is already laid out. */
  print(text: string): void {
    this.#write([text]);
  }

  /** Each host's current state and the time until it rolls back. */
  hosts(): readonly HostProgress[] {
    return this.#tracker.hosts();
  }

  /** Hides the status while a prompt is open. */
  hold(): void {
    if (this.#state === "shown") this.#state = "held";
    this.#write([]);
  }

  readonly goOn = (): void => {
    if (this.#state === "held") this.#state = "shown";
    this.#write([]);
  };

  /** Erases the status, which the summary replaces. */
  close(): void {
    clearInterval(this.#timer);
    this.#state = "closed";
    this.#write([]);
  }

  /** Plain lines name each wait when it begins, with the timers that are running. The watch of the logs is explained everywhere: it is long, and can be skipped. */
  #announceWait(): readonly string[] {
    const wait = this.#tracker.activity();
    if (wait === null || wait.kind === "intent" || (wait.kind === "gate" && wait.agreements > 0)) return [];
    const key = wait.kind === "gate" ? wait.kind : wait.for;
    if (this.#waits.has(key)) return [];
    this.#waits.add(key);
    const { canRedraw, style } = this.#terminal;
    if (wait.kind === "waiting" && wait.reason === "log-watch")
      return [wrap(INDENT + say.watchingLogs(Math.ceil(wait.secondsLeft)), style, 0)];
    if (canRedraw || this.#state !== "shown") return [];
    const timed = this.hosts().filter(({ secondsLeft }) => secondsLeft !== null);
    this.#obstacle = describeObstacle(wait);
    return [describeActivity(wait), ...renderHostLines(timed, style)].map((line) =>
      wrap(INDENT + line, style, 0),
    );
  }

  #tick(): void {
    const { canRedraw, style } = this.#terminal;
    const isDue = !canRedraw && this.#state === "shown" && this.#now() - this.#printedMs >= SILENCE_MS;
    const lines = isDue ? this.#status(this.#isKnown(this.#tracker.activity())) : [];
    this.#write(lines.map((line) => wrap(INDENT + line, style)));
  }

  /** Whether the last line about a wait has named the same obstacle. It counts as named from now on. */
  #isKnown(wait: RunActivity | null): boolean {
    if (wait === null || wait.kind === "intent") return false;
    const last = this.#obstacle;
    this.#obstacle = describeObstacle(wait);
    return this.#obstacle === last;
  }

  #heading(): readonly string[] {
    const position = this.#tracker.position();
    return position === null ? [] : [this.#terminal.style.bold(describePosition(position, this.#stages))];
  }

  #status(isKnown = false): readonly string[] {
    const activity = this.#tracker.activity();
    return [
      ...(this.#title === "" ? [] : [this.#title]),
      ...this.#heading(),
      ...renderHostLines(this.hosts(), this.#terminal.style),
      ...(activity === null ? [] : [`  ${describeActivity(activity, isKnown)}`]),
    ];
  }

  #write(log: readonly string[]): void {
    const terminal = this.#terminal;
    const rows = terminal.canRedraw && this.#state === "shown" ? fitToScreen(this.#status(), terminal) : [];
    // Moves up to the first drawn row and erases everything below; ECMA-48, CPL and ED.
    if (this.#drawn > 0) terminal.control(`\u001b[${this.#drawn}F\u001b[J`);
    this.#drawn = rows.length;
    if (log.length > 0) this.#printedMs = this.#now();
    if (log.length + rows.length > 0) terminal.write(`${[...log, ...rows].join("\n")}\n`);
  }
}

function logLines(event: RunEvent, { isInteractive, style }: Terminal): readonly string[] {
  const line = event.kind === "journal" ? renderLogLine(event.entry, isInteractive) : null;
  if (line === null) return [];
  // Further lines are manual steps, whose commands must not be wrapped.
  const [first = "", ...steps] = line.split("\n");
  return [wrap(first, style, INDENT.length), ...steps.map((step) => INDENT + step)];
}

/** A row that the terminal wraps or scrolls away could not be erased. A blank row sets the status off from the log. */
function fitToScreen(lines: readonly string[], { size, style }: Terminal): readonly string[] {
  if (lines.length === 0) return [];
  const { columns, rows } = size();
  return wrap(["", ...lines].join("\n"), { ...style, columns: columns - 1 })
    .split("\n")
    .slice(0, Math.max(1, rows - 1))
    .map((row) => cut(row, columns - 1));
}

/** Truncates a row to a visible width, and keeps its colour codes. */
function cut(row: string, width: number): string {
  let left = width;
  // biome-ignore lint/suspicious/noControlCharactersInRegex: SGR of ECMA-48 begins with one
  return row.replace(/(\u001b\[[\d;]+m)|./gu, (piece, colour?: string) => {
    left -= displayWidth(piece);
    return colour ?? (left >= 0 ? piece : "");
  });
}
