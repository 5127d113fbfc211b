import type { Clock } from "../ports/ports.js";
import { type FailedCheck, parseArmed, parseChecked } from "../protocol/parse-answers.js";
import { renderCommands, renderUpload, stagePersist } from "../protocol/stage-text.js";
import type { HostRecord, HostStatus } from "../terms/host-record.js";
import type { HostReply } from "../terms/host-reply.js";
import type { HostStep } from "../terms/run-program.js";
import { carryOut, type Order, type OrderEvidence } from "./carry-out.js";
import {
  effectOfArm,
  effectOfClaim,
  effectOfConfirm,
  effectOfExtend,
  effectOfRelease,
  effectOfRevert,
  effectOfSwitch,
  effectOfUnclaim,
} from "./effects.js";
import type { HostClient } from "./host-client.js";

/** A host to send requests to, and the clock. */
export interface Speaking {
  readonly client: HostClient;
  readonly clock: Clock;
  /** See `Order`. */
  readonly onWork?: (leftMs: number) => void;
}

/**
 * When a rollback timer fires, in the controller's monotonic milliseconds: not before `earliestMs` and, if all is well, not after
 * `latestMs`.
 */
export interface Deadline {
  readonly earliestMs: number;
  readonly latestMs: number;
  /** Of the boot in which it was armed. */
  readonly bootId: string;
}

/** The data staged on a host to arm it. */
export interface Arming {
  readonly record: string;
  readonly seconds: number;
  readonly step: Pick<HostStep, "forward" | "revert" | "persist" | "guarded">;
  /** Addresses that may come and go meanwhile. */
  readonly keep: readonly string[];
}

/** The times of a rollback. */
interface RevertLimits {
  /** Needed if it may take longer than a request. */
  readonly patienceMs?: number | undefined;
  /** If given, the host applies a confirmed change again unless `confirmRevert` follows in that time. */
  readonly loginSeconds?: number | undefined;
}

/** Claims the host for a run. `done` says nothing more. */
export function claim(to: Speaking, run: string): Promise<HostReply<OrderEvidence>> {
  return ask(to, ["claim", run], (status) => effectOfClaim(status, run));
}

/** Unclaims the host; also succeeds if the run has no claim on it. */
export function unclaim(to: Speaking, run: string): Promise<HostReply<OrderEvidence>> {
  return ask(to, ["unclaim", run], (status) => effectOfUnclaim(status, run), {
    looksBehindRefusal: true,
  });
}

/** Empties the neighbour cache and the route cache; a second time does no harm. */
export function flush(to: Speaking): Promise<HostReply<OrderEvidence>> {
  return ask(to, ["flush"], () => ({ kind: "to-do" }));
}

/**
 * Stages what a record needs, arms it, and returns when its rollback timer will fire. Words that the host program cannot represent are
 * `refused` without being sent. An interrupted arming is undone by the next one and has consumed the staged data, so that is staged
 * again.
 */
export async function arm(to: Speaking, arming: Arming): Promise<HostReply<Deadline>> {
  const staged = await stage(to, arming);
  if (staged.kind !== "done") return staged;
  const { record, seconds } = arming;
  let wasSent = false;
  const send = async (): Promise<HostReply<string>> => {
    const again = wasSent ? await stage(to, arming) : staged;
    wasSent = true;
    return again.kind === "done" ? to.client.tell(["arm", record, String(seconds)]) : again;
  };
  const reply = await carryOut(
    to.client,
    // The previous request may have finished after its timeout; then this one is refused.
    { send, effect: (status) => effectOfArm(recordOf(status, record)), looksBehindRefusal: true },
    to.clock,
  );
  return reply.kind === "done" ? deadlineOf(reply.value, arming, to.clock.monotonicMs()) : reply;
}

/** Asks whether the host would arm a step now. It prepares a record and discards it; the reply is a refusal if it could not. */
export async function tryArming(
  client: HostClient,
  arming: Pick<Arming, "record" | "step">,
): Promise<HostReply<unknown>> {
  const staged = await stage({ client }, { ...arming, keep: [] });
  if (staged.kind !== "done") return staged;
  const savingMs = (arming.step.guarded?.timeoutSeconds ?? 0) * 1000;
  return client.tell(["armable", arming.record], "", client.requestTimeoutMs + savingMs);
}

/** Runs the forward commands; a record that is already applied counts as done. Pass `patienceMs` if they may take longer than a request. */
export function applyPhase(
  to: Speaking,
  record: string,
  patienceMs?: number,
  answerMs = patienceMs,
): Promise<HostReply<OrderEvidence>> {
  return ask(to, ["switch", record], (status) => effectOfSwitch(recordOf(status, record)), {
    patienceMs,
    answerMs,
  });
}

/**
 * Asks whether the host is unchanged since it applied; if not, the reply is a refusal that names the change. This sends a second
 * `switch`, because a new subcommand would be missing from installed sudoers files.
 */
export function inspection(to: Speaking, record: string): Promise<HostReply<string>> {
  return to.client.tell(["switch", record]);
}

/** Runs the checks of an applied guarded record, which have `seconds` together. The value is the first that fails, or null. */
export async function runChecks(
  { client }: Speaking,
  record: string,
  seconds = 20,
): Promise<HostReply<FailedCheck | null>> {
  const reply = await client.tell(
    ["check", record, String(seconds)],
    "",
    seconds * 1000 + client.requestTimeoutMs,
  );
  if (reply.kind !== "done") return reply;
  const checked = parseChecked(reply.value);
  return checked.ok ? { kind: "done", value: checked.value } : { kind: "unknown", why: checked.error };
}

/** Restarts the rollback timer from now. */
export async function extend(
  to: Speaking,
  record: string,
  seconds: number,
  bootId: string,
): Promise<HostReply<Deadline>> {
  const sentMs = to.clock.monotonicMs();
  const reply = await ask(to, ["extend", record, String(seconds)], (status) =>
    effectOfExtend(recordOf(status, record)),
  );
  if (reply.kind !== "done") return reply;
  return due(sentMs, to.clock.monotonicMs(), seconds, bootId);
}

/**
 * A boot loader may write for minutes. The host continues even if no client waits, so a request need not last that long: the host is
 * polled until it finishes.
 */
const WRITING_MS = 15 * 60_000;

/** Cancels the rollback timer and persists the change; a repeated call writes what remains. */
export function confirm(to: Speaking, record: string, writes: boolean): Promise<HostReply<OrderEvidence>> {
  return ask(to, ["confirm", record], (status) => effectOfConfirm(recordOf(status, record), writes), {
    workMs: WRITING_MS,
  });
}

/** Rolls back a record, including files. Also succeeds if the host has no such record, unless it must have it. */
export function revert(
  to: Speaking,
  record: string,
  mustBeThere: boolean,
  { patienceMs, loginSeconds }: RevertLimits = {},
): Promise<HostReply<OrderEvidence>> {
  const words = ["revert", record, ...(loginSeconds === undefined ? [] : [String(loginSeconds)])];
  return ask(to, words, (status) => effectOfRevert(recordOf(status, record), mustBeThere), {
    looksBehindRefusal: true,
    patienceMs,
    workMs: Math.max(WRITING_MS, 2 * (patienceMs ?? 0)),
  });
}

/** Stops the timer of a rollback. Refused if that has applied the change again. */
export function confirmRevert(to: Speaking, record: string): Promise<HostReply<OrderEvidence>> {
  // Asking again does no harm.
  return ask(to, ["confirm-revert", record], () => ({ kind: "to-do" }));
}

/**
 * Restores a released record so that it can be rolled back, and returns what the host says of its effect. Refused if a later run or an
 * edited file is in the way. For a record that the host has at hand, no other refusal counts: an old `sudo` rule may lack the subcommand.
 */
export async function recall(to: Speaking, record: string): Promise<HostReply<string>> {
  // A status does not show whether anything is in the way, and asking again does no harm.
  const reply = await ask(to, ["recall", record], () => ({ kind: "to-do" }));
  if (reply.kind === "done")
    return { kind: "done", value: reply.value.kind === "answered" ? reply.value.stdout : "" };
  if (reply.kind !== "refused" || reply.reason !== undefined) return reply;
  const status = await to.client.observe();
  return status.kind === "done" && recordOf(status.value, record) !== null
    ? { kind: "done", value: "" }
    : reply;
}

/** Releases a finished record. */
export function release(to: Speaking, record: string): Promise<HostReply<OrderEvidence>> {
  return ask(to, ["release", record], (status) => effectOfRelease(recordOf(status, record)), {
    looksBehindRefusal: true,
  });
}

/** The record with that id in a host's status, or null. */
export function recordOf(status: HostStatus, id: string): HostRecord | null {
  return status.records.find((record) => record.id === id) ?? null;
}

function ask(
  { client, clock, onWork }: Speaking,
  words: readonly string[],
  effect: Order["effect"],
  how: Pick<Order, "looksBehindRefusal" | "patienceMs" | "workMs"> & {
    readonly answerMs?: number | undefined;
  } = {},
): Promise<HostReply<OrderEvidence>> {
  const send = (): Promise<HostReply<string>> => client.tell(words, "", how.answerMs ?? how.patienceMs);
  return carryOut(client, { ...how, send, effect, onWork }, clock);
}

async function stage(
  to: Pick<Speaking, "client">,
  arming: Omit<Arming, "seconds">,
): Promise<HostReply<unknown>> {
  const forward = renderCommands(arming.step.forward);
  if (!forward.ok) return { kind: "refused", why: forward.error };
  const revertText = renderCommands(arming.step.revert);
  if (!revertText.ok) return { kind: "refused", why: revertText.error };
  const { persist, files } = stagePersist(arming.step.persist, arming.step.guarded);
  const texts: readonly (readonly [name: string, text: string])[] = [
    ...files,
    ["forward", forward.value],
    ["revert", revertText.value],
    ["persist", persist],
    ["keep", arming.keep.map((address) => `${address}\n`).join("")],
  ];
  const upload = renderUpload(texts);
  const together = upload === null ? null : await stageOne(to, [arming.record, "all"], upload);
  // A resumed run may meet an earlier host program, which refuses `all`.
  if (together !== null && together.kind !== "refused") return together;
  for (const [name, text] of texts) {
    const reply = await stageOne(to, [arming.record, name], text);
    if (reply.kind !== "done") return reply;
  }
  return { kind: "done", value: null };
}

/** Staging changes nothing and is idempotent, so after a lost answer it is retried once over a fresh session. */
async function stageOne(
  to: Pick<Speaking, "client">,
  place: readonly [record: string, name: string],
  text: string,
): Promise<HostReply<string>> {
  const first = await to.client.tell(["stage", ...place], text);
  if (first.kind !== "unknown" && first.kind !== "unreachable") return first;
  const second = await to.client.tell(["stage", ...place], text);
  return second.kind === "unknown" ? { kind: "unreachable", why: second.why } : second;
}

function deadlineOf(carried: OrderEvidence, arming: Arming, nowMs: number): HostReply<Deadline> {
  if (carried.kind === "answered") {
    const armed = parseArmed(carried.stdout);
    if (!armed.ok) return { kind: "unknown", why: armed.error };
    return due(carried.sentMs, nowMs, arming.seconds, armed.value.bootId);
  }
  const left = recordOf(carried.status, arming.record)?.secondsLeft ?? 0;
  // A host counts whole seconds.
  return due(carried.sentMs - 1000, nowMs + 1000, left, carried.status.bootId);
}

/** The deadline of a timer that had `seconds` left at some moment between these two times. */
function due(fromMs: number, toMs: number, seconds: number, bootId: string): HostReply<Deadline> {
  const value = { earliestMs: fromMs + seconds * 1000, latestMs: toMs + seconds * 1000, bootId };
  return { kind: "done", value };
}
