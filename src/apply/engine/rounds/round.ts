import type { HostId } from "#model/index.js";
import type { Speaking } from "../host-client/subcommands.js";
import type { HostSubcommand } from "../journal/entry.js";
import type { RecordState } from "../terms/host-record.js";
import type { FailedReply, HostReply } from "../terms/host-reply.js";
import { placeOf } from "../terms/record-id.js";
import {
  append,
  deadlineKey,
  leaveIfWished,
  OVER,
  type RunContext,
  secondsToFirst,
  speakTo,
} from "./context.js";
import { stopIfTakenOver } from "./stopped.js";

/** One subcommand for several hosts at once. */
export interface RoundOrder<T> {
  readonly verb: HostSubcommand;
  /** The id of a record, or the run's own id for what concerns whole hosts. */
  readonly record: string;
  readonly hosts: readonly HostId[];
  readonly act: (to: Speaking, host: HostId) => Promise<HostReply<T>>;
}

/** The replies to a round, by host. */
export type RoundReplies<T> = ReadonlyMap<HostId, HostReply<T>>;

/** A note is for people: one line, not longer than that. */
const LONGEST_NOTE = 400;

/**
 * Writes the intent, sends the same subcommand to all hosts at once, and writes the result. With no hosts, nothing is done or written.
 *
 * @throws TakenOver if a host now obeys another controller of the run.
 */
export function goRound<T>(run: RunContext, order: RoundOrder<T>): Promise<RoundReplies<T>> {
  return recordRound(run, order, () => askEach(run, order.hosts, order.act));
}

/** The same for a subcommand that needs several requests, between which the hosts wait for each other. */
export async function recordRound<T>(
  run: RunContext,
  order: Omit<RoundOrder<T>, "act">,
  askAll: () => Promise<RoundReplies<T>>,
): Promise<RoundReplies<T>> {
  const { verb, record, hosts } = order;
  if (hosts.length === 0) return new Map();
  leaveIfWished(run);
  await append(run, { kind: "intent", verb, record, hosts });
  const replies = await askAll();
  for (const [host, reply] of replies) tellHost(run, order, { host, reply });
  await append(run, {
    kind: "result",
    verb,
    record,
    hosts: [...replies].map(([host, reply]) => ({ host, result: reply.kind, note: noteOf(reply) })),
  });
  for (const [, reply] of replies) stopIfTakenOver(reply);
  return replies;
}

/** The same request to all these hosts at once, without an entry in the journal. */
export async function askEach<T>(
  run: RunContext,
  hosts: readonly HostId[],
  act: RoundOrder<T>["act"],
): Promise<RoundReplies<T>> {
  const ask = async (host: HostId): Promise<[HostId, HostReply<T>]> => [
    host,
    await act(speakTo(run, host), host),
  ];
  return new Map(await Promise.all(hosts.map(ask)));
}

/** A host that did not do what it was told. */
export interface HostFailure {
  readonly host: HostId;
  readonly reply: FailedReply;
}

/** The hosts that failed in a round, each with the reason. */
export function failuresOf<T>(replies: RoundReplies<T>): readonly HostFailure[] {
  return [...replies].flatMap(([host, reply]) => (reply.kind === "done" ? [] : [{ host, reply }]));
}

/** The message for the first host that did not do it; null if all did. */
export function firstFailure(
  replies: RoundReplies<unknown>,
  say: (host: HostId, reply: FailedReply) => string,
): string | null {
  const [failure] = failuresOf(replies);
  return failure === undefined ? null : say(failure.host, failure.reply);
}

/** The hosts whose reply is of one of these kinds. */
export function hostsWith(
  replies: RoundReplies<unknown>,
  kinds: readonly HostReply<unknown>["kind"][],
): readonly HostId[] {
  return [...replies].filter(([, { kind }]) => kinds.includes(kind)).map(([host]) => host);
}

function noteOf(reply: HostReply<unknown>): string {
  return reply.kind === "done" ? "" : reply.why.replace(/\s+/g, " ").slice(0, LONGEST_NOTE);
}

const STATE_AFTER: ReadonlyMap<HostSubcommand, RecordState | "idle"> = new Map([
  ["claim", "idle"],
  ["arm", "armed"],
  ["switch", "switched"],
  ["extend", "switched"],
  ["confirm", "confirmed"],
  ["revert", "reverted"],
  ["release", "idle"],
  ["unclaim", "idle"],
]);

function tellHost<T>(
  run: RunContext,
  { verb, record }: Omit<RoundOrder<T>, "act">,
  { host, reply }: { readonly host: HostId; readonly reply: HostReply<T> },
): void {
  const isSilent = reply.kind === "unknown" || reply.kind === "unreachable";
  // After a rollback that failed, only the host knows when it tries again.
  const isSettled = reply.kind === "done" || (verb === "revert" && reply.kind === "failed");
  if ((verb === "confirm" || verb === "revert") && isSettled) {
    run.deadlines.set(deadlineKey(record, host), OVER);
  }
  // Services have a record separate from the host's own, with a separate rollback and deadline.
  const isOfServices = placeOf(run.program.runId, record)?.phase === null;
  if (isOfServices && !isSilent) return;
  const isOver = run.deadlines.get(deadlineKey(record, host)) === OVER;
  const left = isOver ? null : secondsToFirst(run, record, [host]);
  const secondsLeft = left === null ? null : Math.round(left);
  const state = isSilent ? "unreachable" : reply.kind === "done" ? STATE_AFTER.get(verb) : undefined;
  if (state !== undefined) run.ports.emit({ kind: "host", host, state, secondsLeft });
}
