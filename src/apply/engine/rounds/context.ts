import type { HostId } from "#model/index.js";
import type { Cell } from "#model/probes/index.js";
import { HostClient, type Speaker } from "../host-client/host-client.js";
import { withScriptsOfRun } from "../host-client/run-scripts.js";
import type { Deadline, Speaking } from "../host-client/subcommands.js";
import type { NewJournalEntry } from "../journal/entry.js";
import type { NoteData, NoteName } from "../journal/note-fields.js";
import { holders, type Standing, whereItStood } from "../journal/where-it-stood.js";
import type { RunPorts } from "../ports/ports.js";
import type { RunOutcome } from "../terms/outcome.js";
import type { RunProgram } from "../terms/run-program.js";
import { messages } from "../wording/messages.js";
import { JournalLost, RunLeft } from "./stopped.js";

/** A run while a controller works on it. Its history is in the journal; this holds only what cannot go there: connections and times. */
export interface RunContext {
  readonly program: RunProgram;
  readonly ports: RunPorts;
  readonly clients: ReadonlyMap<HostId, HostClient>;
  /** Of live records, by `deadlineKey`. */
  readonly deadlines: Map<string, Deadline>;
  /** The probes that disagreed in the last measurement. */
  readonly lastFailed: { cells: readonly Cell[] };
  /** What the run has learnt by asking Kubernetes. */
  readonly cluster: {
    /** The server that answered last is asked first, so a server that is down costs one timeout, not one per request. */
    lastServer: HostId | null;
    /** The heartbeat that each node had when the current start of its unit was first seen. */
    readonly firstSeen: Map<HostId, { readonly start: string; readonly heartbeat: string | null }>;
    /** How long the pods of the last drain may take to be replaced. */
    podSeconds?: number;
  };
}

/** Prepares the clients for the hosts of a run. Sessions are opened on demand; `closeRun` closes them. */
export function openRun(
  program: RunProgram,
  ports: RunPorts,
  predecessors: Speaker["predecessors"],
): RunContext {
  const { reach, controller, courier } = ports;
  const hostProgram = withScriptsOfRun(ports.hostProgram, program);
  const { requestTimeoutMs } = program.policy;
  const speaker = { run: program.runId, controller, predecessors, courier };
  const clients = new Map(
    program.hosts.map((host) => [
      host,
      new HostClient({ host, reach, hostProgram, requestTimeoutMs, speaker }),
    ]),
  );
  return {
    program,
    ports,
    clients,
    deadlines: new Map(),
    lastFailed: { cells: [] },
    cluster: { lastServer: null, firstSeen: new Map() },
  };
}

/** Brings the hosts' copies of the journal up to date, when no request is about to do that. */
export async function shareJournal(run: RunContext): Promise<void> {
  await Promise.all([...run.clients.values()].map((client) => client.share()));
}

/** Tells the hosts how the run has ended, unless the operator wants to leave at once, and closes all sessions. */
export async function closeRun(run: RunContext): Promise<void> {
  if (run.ports.control.wish() !== "leave") await shareJournal(run);
  await Promise.all([...run.clients.values()].map((client) => client.renew()));
}

/** The connection to one host of the run. */
export function speakTo(run: RunContext, host: HostId): Speaking {
  const client = run.clients.get(host);
  if (client === undefined) throw new Error(`${host} is not among the hosts of run ${run.program.runId}`);
  const onWork = (leftMs: number): void => {
    leaveIfWished(run);
    run.ports.emit({ kind: "waiting", for: messages.work(host), secondsLeft: Math.round(leftMs / 1000) });
  };
  return { client, clock: run.ports.clock, onWork };
}

/**
 * Writes an entry, and resolves when it is on disk.
 *
 * @throws JournalLost when it cannot be: nothing is begun after that.
 */
export async function append(run: RunContext, entry: NewJournalEntry): Promise<void> {
  const { journal, emit } = run.ports;
  try {
    await journal.append(entry);
  } catch (cause) {
    throw new JournalLost(cause);
  }
  const written = journal.entries().at(-1);
  if (written !== undefined) emit({ kind: "journal", entry: written });
}

/** Writes a note, as `append` does. Whatever is read again later belongs in `data`. */
export function note(run: RunContext, what: NoteName, detail: string, data?: NoteData): Promise<void> {
  return append(run, { kind: "note", what, detail, ...(data && { data }) });
}

/** The journal's fields for a controller that starts work. */
export function whoWorks({ by = "", controller }: RunPorts): Required<Pick<RunPorts, "by" | "controller">> {
  return { by, controller };
}

/** The state of the run according to the journal so far. */
export function standingOf(run: RunContext): Standing {
  const standing = whereItStood(run.ports.journal.entries());
  if (standing === null) throw new Error("the journal of an active run has no first entry");
  return standing;
}

/** @throws RunLeft if the operator wants to leave at once. */
export function leaveIfWished(run: RunContext): void {
  if (run.ports.control.wish() === "leave") throw new RunLeft();
}

/** Whether the operator wants everything rolled back. */
export function isAborted(run: RunContext): boolean {
  return run.ports.control.wish() === "abort";
}

/** Writes the last entry and returns the outcome. */
export async function endRun(run: RunContext, outcome: RunOutcome): Promise<RunOutcome> {
  await append(run, { kind: "end", outcome });
  return outcome;
}

/** The deadline of a rollback timer that is no longer running. */
export const OVER: Deadline = { earliestMs: 0, latestMs: 0, bootId: "" };

/** Names one record of one host. */
export function deadlineKey(record: string, host: HostId): string {
  return `${record} ${host}`;
}

/** Seconds until the first rollback timer of these hosts may fire, never below 0; null if none is known. */
export function secondsToFirst(run: RunContext, record: string, hosts: readonly HostId[]): number | null {
  const times = hosts.flatMap((host) => run.deadlines.get(deadlineKey(record, host))?.earliestMs ?? []);
  if (times.length === 0) return null;
  return Math.max(0, (Math.min(...times) - run.ports.clock.monotonicMs()) / 1000);
}

/** The armed hosts, as far as the controller knows. A host that may be armed but reported no deadline is assumed to have its full time. */
export function armedHosts(
  run: RunContext,
): readonly { readonly host: HostId; readonly secondsLeft: number }[] {
  const nowMs = run.ports.clock.monotonicMs();
  const wholeMs = nowMs + run.program.policy.deadlineSeconds * 1000;
  const untold = { earliestMs: wholeMs, latestMs: wholeMs };
  return standingOf(run).records.flatMap((record) =>
    holders(record)
      .filter((host) => record.hosts.get(host)?.get("confirm") !== "done")
      .map((host) => ({ host, ...(run.deadlines.get(deadlineKey(record.id, host)) ?? untold) }))
      .filter(({ latestMs }) => latestMs > nowMs)
      .map(({ host, earliestMs }) => ({
        host,
        secondsLeft: Math.max(0, Math.round((earliestMs - nowMs) / 1000)),
      })),
  );
}
