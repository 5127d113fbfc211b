import type { HostId } from "#model/index.js";
import { confirmRevert, recordOf, type Speaking } from "../host-client/subcommands.js";
import type { RunContext } from "../rounds/context.js";
import { waitFor } from "../rounds/keep-trying.js";
import { askEach, failuresOf, type RoundReplies } from "../rounds/round.js";
import type { HostRecord } from "../terms/host-record.js";
import { type HostReply, isRefusedAs } from "../terms/host-reply.js";
import { waitSecondsOf } from "../terms/restart-time.js";
import type { RunPhase } from "../terms/run-program.js";
import { messages } from "../wording/messages.js";

/** The rollback of one record of a finished run. */
export interface GuardedRevert {
  readonly phase: RunPhase;
  readonly record: string;
  readonly hosts: readonly HostId[];
  /** All hosts that accepted a login before it. One of `hosts` may be the router or jump host of the others. */
  readonly logins: readonly HostId[];
  /** Sends `revert` with a timer of so many seconds. */
  readonly revert: (to: Speaking, host: HostId, seconds: number) => Promise<HostReply<unknown>>;
}

/** The state of each host in the end. */
export interface GuardedReplies {
  readonly replies: RoundReplies<unknown>;
  /** Why the rollback was not confirmed; null if it was. */
  readonly lockOut: string | null;
}

/** A router may send to an old MAC address for most of a minute. */
const LOGIN_SECONDS = 60;

/**
 * Rolls back under a timer, and confirms that once every host has accepted a new login. Otherwise the timers apply the change again. No
 * other test counts: people roll back because something is broken.
 */
export async function revertKeepingLogins(run: RunContext, order: GuardedRevert): Promise<GuardedReplies> {
  const { phase, record, hosts } = order;
  // A rollback may take twice as long as its step, and the quickest host waits for the slowest.
  const seconds = run.program.policy.deadlineSeconds + waitSecondsOf(phase);
  const reverted = await askEach(run, hosts, async (to, host) => {
    // An earlier release may have begun the rollback, and its host program has no such timer.
    const installed = await to.client.install();
    return installed.kind === "done" ? order.revert(to, host, seconds) : installed;
  });
  const refusals = failuresOf(reverted).filter(({ reply }) => reply.kind === "refused");
  const timed = hosts.filter((host) => !refusals.some((refusal) => refusal.host === host));
  // A short timer may have fired while the controller waited for an answer.
  const returned = refusals.find(({ reply }) => isRefusedAs(reply, "returned"));
  const lockOut = returned
    ? messages.lockedOut([returned.host], "it answered only after its timer had fired")
    : await logInAgain(run, order.logins, Math.min(LOGIN_SECONDS, seconds / 2));
  if (lockOut !== null) await waitFor(run, "back", () => findPending(run, record, timed), 2 * seconds);
  const settled = await askEach(run, timed, (to) =>
    lockOut === null ? confirmRevert(to, record) : ask(to, record),
  );
  const replies = new Map([...reverted, ...settled]);
  const [late] = failuresOf(settled).filter(({ reply }) => reply.kind !== "failed");
  return { replies, lockOut: lockOut ?? (late ? messages.notConfirmed(late.host, late.reply) : null) };
}

/** Returns null once each host has accepted a new login, and otherwise the first error. */
async function logInAgain(
  run: RunContext,
  hosts: readonly HostId[],
  seconds: number,
): Promise<string | null> {
  let waiting = hosts;
  let error: string | null = null;
  const attempt = async (): Promise<string | null> => {
    const failures = failuresOf(await askEach(run, waiting, ({ client }) => client.observeAfresh()));
    waiting = failures.map(({ host }) => host);
    error = failures[0] ? messages.lockedOut(waiting, failures[0].reply.why) : null;
    return error && messages.newLogin(waiting);
  };
  await waitFor(run, "back", attempt, seconds);
  return error;
}

/** Names the hosts whose timers have not finished their work; null if there are none. */
async function findPending(
  run: RunContext,
  record: string,
  hosts: readonly HostId[],
): Promise<string | null> {
  const replies = await askEach(run, hosts, ({ client }) => client.observe());
  const pending = [...replies].flatMap(([host, reply]) =>
    reply.kind === "done" && isAtRest(recordOf(reply.value, record)) ? [] : host,
  );
  return pending.length === 0 ? null : messages.loginTimers(pending);
}

function isAtRest(record: HostRecord | null): boolean {
  return record?.secondsLeft === null && ["confirmed", "reverted", "failed"].includes(record.state);
}

/** What has become of the rollback on a host that was left to its timer. */
async function ask({ client }: Speaking, id: string): Promise<HostReply<unknown>> {
  const status = await client.observe();
  if (status.kind !== "done") return status;
  const record = recordOf(status.value, id);
  if (record === null) return { kind: "failed", why: messages.recordGone() };
  if (!isAtRest(record)) return { kind: "unknown", why: messages.stands(record) };
  if (record.state === "confirmed") return { kind: "refused", why: messages.returned() };
  return record.state === "reverted" ? status : { kind: "failed", why: messages.stands(record) };
}
