import { err, ok, type Result } from "#model/index.js";
import type { HostRecord, HostStatus, RecordState } from "../terms/host-record.js";
import type { RefusalReason } from "../terms/host-reply.js";
import { say } from "./messages.js";
import { isReleasedNoTimer, releasedReason } from "./released-answers.js";

/** A host's reply when it is armed. */
export interface Armed {
  /** The uptime in seconds at which the host rolls back by itself. */
  readonly deadlineUptime: number;
  readonly bootId: string;
}

const BOOT_ID = "([0-9a-f-]{1,64})";
const SECONDS = "(\\d{1,12})";
const NAME = "[A-Za-z0-9][A-Za-z0-9-]{0,199}";
const BOOT = new RegExp(`^boot ${BOOT_ID}$`);
const UPTIME = new RegExp(`^uptime ${SECONDS}$`);
const CLAIM = new RegExp(`^claim (-|${NAME})$`);
const ARMED = new RegExp(`^armed ${NAME} deadline ${SECONDS} boot ${BOOT_ID}$`, "m");
const RECORD = new RegExp(
  `^record (${NAME}) (\\S+) rebooted (yes|no) left (-|-?\\d{1,12}) persisted (no|yes|failed) note(?: \\[(no-timer|loaded|stalled)\\])?(?: (.*))?$`,
);

const STATES: ReadonlyMap<string, RecordState> = new Map(
  (["armed", "switching", "switched", "confirmed", "reverting", "reverted", "failed"] as const).map(
    (state) => [state, state],
  ),
);

/**
 * Parses the answer to `status`. Never throws; a missing, duplicate or unknown line returns an error message, since a truncated answer
 * must not be mistaken for a host with less to report.
 *
 * @example parseStatus("host pointsman-host 2\nboot 1b-2c\nuptime 12\nclaim -\n") // no records
 */
export function parseStatus(stdout: string): Result<HostStatus, string> {
  const [host, boot, uptime, claim, ...rest] = stdout.split("\n");
  if (host !== "host pointsman-host 2") return err(say.expected("`host pointsman-host 2`", host));
  const bootId = BOOT.exec(boot ?? "")?.[1];
  if (bootId === undefined) return err(say.expected("`boot` and the boot id", boot));
  const uptimeSeconds = UPTIME.exec(uptime ?? "")?.[1];
  if (uptimeSeconds === undefined) return err(say.expected("`uptime` and whole seconds", uptime));
  const run = CLAIM.exec(claim ?? "")?.[1];
  if (run === undefined) return err(say.expected("`claim` and a run or `-`", claim));
  const records = parseRecords(rest);
  if (!records.ok) return records;
  return ok({
    bootId,
    uptimeSeconds: Number(uptimeSeconds),
    claim: run === "-" ? null : run,
    records: records.value,
  });
}

function parseRecords(lines: readonly string[]): Result<readonly HostRecord[], string> {
  if (lines.at(-1) !== "") return err(say.expected("a newline at the end of the answer", lines.at(-1)));
  const records: HostRecord[] = [];
  for (const line of lines.slice(0, -1)) {
    const record = parseRecord(line);
    if (record === null) return err(say.expected("a record", line));
    if (records.some((other) => other.id === record.id)) return err(say.expected("each record once", line));
    records.push(record);
  }
  return ok(records);
}

function parseRecord(line: string): HostRecord | null {
  const [, id, word, rebooted, left, persisted, mark, note = ""] = RECORD.exec(line) ?? [];
  const state = STATES.get(word ?? "");
  if (id === undefined || state === undefined) return null;
  return {
    id,
    state,
    hasRebooted: rebooted === "yes",
    secondsLeft: left === undefined || left === "-" ? null : Number(left),
    persisted: persisted === "yes" || persisted === "failed" ? persisted : "no",
    note,
    ...(mark === "no-timer" || isReleasedNoTimer(note) ? { reason: "no-timer" } : {}),
    ...(mark === "stalled" ? { isStalled: true } : {}),
    ...(mark === "loaded" ? { hasLoaded: true } : {}),
  };
}

/** Parses the answer to `arm`. Never throws; an answer without deadline and boot id returns an error message. */
export function parseArmed(stdout: string): Result<Armed, string> {
  const [, deadline, bootId] = ARMED.exec(stdout) ?? [];
  if (deadline === undefined || bootId === undefined) {
    return err(say.expected("`armed ID deadline SECONDS boot BOOTID`", stdout.split("\n")[0]));
  }
  return ok({ deadlineUptime: Number(deadline), bootId });
}

/** A check of a guarded step that did not exit 0. */
export interface FailedCheck {
  readonly line: string;
  /** How it ended, and its last lines: `exited with code 7: ...`. */
  readonly output: string;
}

/** Parses the answer to `check`: null if all passed. Never throws; an answer without a result returns an error message. */
export function parseChecked(stdout: string): Result<FailedCheck | null, string> {
  const line = lastLine(stdout, "note");
  if (line !== undefined) return ok({ line, output: whyOf(stdout) });
  return stdout.startsWith("passed ") ? ok(null) : err(say.expected("`passed ID`", stdout.split("\n")[0]));
}

/** Where a host's trial boot stands. */
export interface BootReport {
  /** `armed`: it has not begun. `switched`: the new files are on trial. `reverted`: the old ones are back. */
  readonly state: RecordState;
  /** Since it got that state. */
  readonly hasRebooted: boolean;
  /** What the host had before the boot and lacks now, as phrases. */
  readonly lost: readonly string[];
  readonly gained: readonly string[];
  readonly note: string;
}

/** Parses the answer to `trial-boot`. Never throws; an answer without a state returns an error message. */
export function parseBootReport(stdout: string): Result<BootReport, string> {
  const lines = stdout.split("\n");
  const [, word = "", rebooted] = /^trial-boot (\S+) rebooted (yes|no)$/m.exec(stdout) ?? [];
  const state = STATES.get(word);
  if (state === undefined) return err(say.expected("`trial-boot STATE`", lines[0]));
  const listed = (key: string): readonly string[] =>
    lines.flatMap((line) => (line.startsWith(`${key} `) ? line.slice(key.length + 1) : []));
  const note = lastLine(stdout, "note") ?? "";
  return ok({ state, hasRebooted: rebooted === "yes", lost: listed("lost"), gained: listed("new"), note });
}

/** The reason given by a refused or failed subcommand: the text of its last `why` line, or empty if there is none. Never throws. */
export function whyOf(stdout: string): string {
  return lastLine(stdout, "why") ?? "";
}

/** The line `reason CODE [WORD...]` of a refusal; null if there is none, or its code is unknown. Never throws. */
export function reasonOf(stdout: string): RefusalReason | null {
  const [code, by, ...others] = lastLine(stdout, "reason")?.split(" ") ?? releasedReason(whyOf(stdout));
  if (code === "busy" || code === "edited" || code === "returned") return { code };
  if (code === "scripts" && by !== undefined) return { code, names: [by, ...others] };
  return (code === "taken-over" || code === "claimed" || code === "later") && by !== undefined
    ? { code, by, ...(others.length > 0 && { others }) }
    : null;
}

function lastLine(stdout: string, key: string): string | undefined {
  const line = stdout.split("\n").findLast((each) => each.startsWith(`${key} `));
  return line?.slice(key.length).trim();
}
