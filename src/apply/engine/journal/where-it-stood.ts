import type { HostId } from "#model/index.js";
import type { RunOutcome } from "../terms/outcome.js";
import { placeOf, type RecordPlace } from "../terms/record-id.js";
import type { RunProgram } from "../terms/run-program.js";
import type { HostSubcommand, JournalEntry } from "./entry.js";
import { readAnswer } from "./manual-steps.js";
import type { NoteData } from "./note-fields.js";
import { releasedData } from "./released-notes.js";

/** What the journal knows of one request to one host: `sent` is an intent without its result. */
export type Said = "sent" | Extract<JournalEntry, { kind: "result" }>["hosts"][number]["result"];

/** The latest result of each subcommand. */
export type HostWords = ReadonlyMap<HostSubcommand, Said>;

/** One record, on all hosts that it was announced for. */
export interface RecordStanding extends RecordPlace {
  readonly id: string;
  readonly hosts: ReadonlyMap<HostId, HostWords>;
  /** Whether the last decision to confirm its phase came after it was armed: then it may be confirmed without another gate. */
  readonly isCovered: boolean;
}

/** The state of one phase. */
export interface PhaseStanding {
  readonly number: number;
  /** The last decision that still counts: hosts re-armed after a rollback start again. */
  readonly decision: "confirm" | "take-back" | null;
  readonly why: string;
  /** Whether the last gate of the undecided phase was not passed. */
  readonly hasFailedGate: boolean;
}

/** The state of a run according to its journal alone. */
export interface Standing {
  readonly program: RunProgram;
  /** In the order in which they were announced. */
  readonly records: readonly RecordStanding[];
  /** Those that were begun, by number. */
  readonly phases: ReadonlyMap<number, PhaseStanding>;
  readonly claims: ReadonlyMap<HostId, HostWords>;
  /** Keyed by note name; the last of each name counts. */
  readonly notes: ReadonlyMap<string, string>;
  /** How it ended, if nothing followed that end. */
  readonly ended: RunOutcome | null;
  /** It has ended with its changes in effect, and no rollback has begun since. One may have been killed while it was still checking. */
  readonly isFinished: boolean;
}

/** Marks that everything must be rolled back, regardless of the policy for confirmed phases. */
export const ROLL_BACK_ALL = "take-all-back";

interface Growing {
  readonly program: RunProgram;
  readonly records: Map<string, RecordStanding & { readonly hosts: Map<HostId, Map<HostSubcommand, Said>> }>;
  readonly phases: Map<number, PhaseStanding>;
  readonly claims: Map<HostId, Map<HostSubcommand, Said>>;
  readonly notes: Map<string, string>;
  ended: RunOutcome | null;
  isFinished: boolean;
}

/** Derives the state of a run as of the last entry of its verified journal; null if the journal has no beginning. */
export function whereItStood(entries: readonly JournalEntry[]): Standing | null {
  const [begin] = entries;
  if (begin?.kind !== "begin") return null;
  const growing: Growing = {
    program: begin.program,
    records: new Map(),
    phases: new Map(),
    claims: new Map(),
    notes: new Map(),
    ended: null,
    isFinished: false,
  };
  for (const entry of entries) take(growing, entry);
  return { ...growing, records: [...growing.records.values()] };
}

function take(growing: Growing, entry: JournalEntry): void {
  if (entry.kind !== "resume") growing.ended = null;
  switch (entry.kind) {
    case "begin":
    case "resume":
      return;
    case "intent":
      for (const host of entry.hosts) say(growing, entry, host, "sent");
      return;
    case "result":
      for (const { host, result } of entry.hosts) say(growing, entry, host, result);
      return;
    case "decision":
      decide(growing, entry);
      return;
    case "gate":
      passOrFail(growing, entry);
      return;
    case "note":
      growing.notes.set(entry.what, entry.detail);
      if (entry.what === ROLL_BACK_ALL) growing.isFinished = false;
      beginByHand(growing, entry);
      return;
    case "end":
      growing.ended = entry.outcome;
      if (entry.outcome.kind === "done" || entry.outcome.kind === "kept") growing.isFinished = true;
  }
}

interface Saying {
  readonly verb: HostSubcommand;
  readonly record: string;
}

function say(growing: Growing, { verb, record }: Saying, host: HostId, said: Said): void {
  if (verb === "flush") return;
  const hosts =
    verb === "claim" || verb === "unclaim" ? growing.claims : recordIn(growing, { verb, record })?.hosts;
  const words = hosts?.get(host) ?? new Map<HostSubcommand, Said>();
  if (verb === "claim") words.delete("unclaim");
  hosts?.set(host, words.set(verb, said));
}

function recordIn(
  growing: Growing,
  { verb, record }: Saying,
): { readonly hosts: Map<HostId, Map<HostSubcommand, Said>> } | null {
  const known = growing.records.get(record);
  if (known !== undefined) return known;
  const place = placeOf(growing.program.runId, record);
  if (place === null) return null;
  const standing = { id: record, ...place, hosts: new Map(), isCovered: false };
  growing.records.set(record, standing);
  if (verb === "arm" && place.phase !== null) beginAgain(growing, place.phase);
  return standing;
}

/** A phase in which manual steps were done has begun, although no host has a record of it. */
function beginByHand(growing: Growing, entry: JournalEntry): void {
  const answer = readAnswer(entry);
  if (answer?.isDone === true && !growing.phases.has(answer.phase)) beginAgain(growing, answer.phase);
}

/** Hosts re-armed under a decision to confirm carry it out; after a rollback they begin the phase again. */
function beginAgain(growing: Growing, number: number): void {
  const before = growing.phases.get(number);
  const decision = before?.decision === "confirm" ? "confirm" : null;
  growing.phases.set(number, { number, decision, why: "", hasFailedGate: false });
}

function decide(growing: Growing, entry: Extract<JournalEntry, { kind: "decision" }>): void {
  const { phase: number, decision, why } = entry;
  growing.phases.set(number, { number, decision, why, hasFailedGate: false });
  for (const [id, record] of growing.records) {
    if (record.phase === number) growing.records.set(id, { ...record, isCovered: decision === "confirm" });
  }
}

function passOrFail(growing: Growing, entry: Extract<JournalEntry, { kind: "gate" }>): void {
  const phase = growing.phases.get(entry.phase);
  if (phase === undefined) return;
  const why = entry.passed ? phase.why : entry.what.join("; ");
  growing.phases.set(entry.phase, { ...phase, why, hasFailedGate: !entry.passed });
}

/** Whether a host may hold a record that is not rolled back: it was told to arm it, and neither refused nor was unreachable. */
function mayHold(words: HostWords): boolean {
  const armed = words.get("arm");
  return (
    armed !== undefined && armed !== "refused" && armed !== "unreachable" && words.get("revert") !== "done"
  );
}

/** The records of one phase, oldest first; null: those of stopped services. */
export function recordsOf({ records }: Standing, phase: number | null): readonly RecordStanding[] {
  return records.filter((record) => record.phase === phase);
}

/** The hosts of these records whose replies pass a test. */
export function hostsThat(
  records: readonly RecordStanding[],
  test: (words: HostWords) => boolean,
): readonly HostId[] {
  return records.flatMap(({ hosts }) => [...hosts].flatMap(([host, words]) => (test(words) ? [host] : [])));
}

/** Hosts of a record that may still hold it. */
export function holders(record: RecordStanding): readonly HostId[] {
  return hostsThat([record], mayHold);
}

/** Whether a host has confirmed a record and not rolled it back. */
export function isKept(words: HostWords | undefined): boolean {
  return words?.get("confirm") === "done" && words.get("revert") !== "done";
}

/** Hosts of a phase that are fully confirmed and not rolled back. */
export function confirmedHosts(standing: Standing, phase: number): ReadonlySet<HostId> {
  return new Set(hostsThat(recordsOf(standing, phase), isKept));
}

/** The controllers that have worked on the run, oldest first: one for each process. */
export function controllersIn(entries: readonly JournalEntry[]): readonly string[] {
  return entries.flatMap((entry) =>
    entry.kind === "begin" || entry.kind === "resume" ? (entry.controller ?? []) : [],
  );
}

/** Hosts that the run has claimed, or may have. */
export function claimedHosts(standing: Standing): readonly HostId[] {
  return [...standing.claims]
    .filter(([, words]) => {
      const claimed = words.get("claim");
      return claimed !== "refused" && claimed !== "unreachable" && words.get("unclaim") !== "done";
    })
    .map(([host]) => host);
}

/** The data of all notes of one kind, oldest first, whichever release wrote them. */
export function notesIn<Kind extends NoteData["kind"]>(
  entries: readonly JournalEntry[],
  kind: Kind,
): readonly (NoteData & { readonly kind: Kind })[] {
  return entries
    .map((entry) => (entry.kind === "note" ? (entry.data ?? releasedData(entry.what, entry.detail)) : null))
    .filter((data): data is NoteData & { readonly kind: Kind } => data?.kind === kind);
}

/** Whether `pointsman unlock` has given the run up. */
export function isGivenUp(entries: readonly JournalEntry[]): boolean {
  return entries.some((entry) => entry.kind === "note" && entry.what === "unlocked");
}

/** Whether the run is rolled back by `pointsman rollback`, and not after a failure or an abort. */
export function isRollbackAsked(entries: readonly JournalEntry[]): boolean {
  return notesIn(entries, ROLL_BACK_ALL).at(-1)?.isAsked === true;
}
