import type { HostId } from "#model/index.js";
import { claim, flush, release, unclaim } from "../host-client/subcommands.js";
import { claimedHosts } from "../journal/where-it-stood.js";
import type { HostRecord } from "../terms/host-record.js";
import { holderIn } from "../terms/host-reply.js";
import type { RunOutcome } from "../terms/outcome.js";
import { messages } from "../wording/messages.js";
import { endRun, note, type RunContext, speakTo, standingOf } from "./context.js";
import { learnRollbackTimers } from "./rollback-timers.js";
import { askEach, failuresOf, firstFailure, goRound, type HostFailure, hostsWith } from "./round.js";

/** More than one, because the first host may be each operator's own machine. */
const CLAIMED_SINGLY = 4;

/**
 * Installs the host program on these hosts and claims them: the first few one by one in sorted order, so that one of two competing runs
 * wins, and then the rest in one round. Runs that share none of those few may both lose. If one claim fails, all hosts are unclaimed.
 *
 * @returns null if all are claimed; otherwise the resulting outcome.
 */
export async function claimHosts(run: RunContext, hosts: readonly HostId[]): Promise<RunOutcome | null> {
  const sorted = [...hosts].sort();
  const failed = await installOn(run, sorted);
  if (failed !== null) return failed;
  const { runId } = run.program;
  const singles = sorted.slice(0, CLAIMED_SINGLY).map((host) => [host]);
  for (const batch of [...singles, sorted.slice(CLAIMED_SINGLY)]) {
    const replies = await goRound(run, {
      verb: "claim",
      record: runId,
      hosts: batch,
      act: (to) => claim(to, runId),
    });
    const [failure] = failuresOf(replies);
    if (failure !== undefined) return refusedBy(failure, messages.notClaimed);
  }
  return null;
}

function refusedBy({ host, reply }: HostFailure, say: typeof messages.notClaimed): RunOutcome {
  const other = holderIn(reply, "claimed");
  return other === null
    ? { kind: "refused", why: say(host, reply), hint: messages.notClaimedHint() }
    : { kind: "locked", by: other };
}

/**
 * Makes the hosts of an unfinished run obey this controller and no other of the run. The first host to answer decides between two
 * simultaneous controllers; a silent host is taken over before it is sent anything else.
 *
 * @returns null, or that another controller was there first.
 */
export async function takeOver(run: RunContext): Promise<RunOutcome | null> {
  const take = async (host: HostId): Promise<string | null> =>
    holderIn(await claim(speakTo(run, host), run.program.runId), "taken-over");
  const [first, ...others] = await answering(
    run,
    claimedHosts(standingOf(run))
      .filter((host) => run.clients.has(host))
      .sort(),
  );
  if (first === undefined) return null;
  const by = (await take(first)) ?? (await Promise.all(others.map(take))).find((each) => each !== null);
  return by === undefined ? null : { kind: "taken-over", by };
}

async function answering(run: RunContext, hosts: readonly HostId[]): Promise<readonly HostId[]> {
  const replies = await askEach(run, hosts, ({ client }) => client.observe());
  for (const [host, reply] of replies) if (reply.kind === "done") learnRollbackTimers(run, host, reply.value);
  return hostsWith(replies, ["done"]);
}

async function installOn(run: RunContext, hosts: readonly HostId[]): Promise<RunOutcome | null> {
  const [failure] = failuresOf(await askEach(run, hosts, ({ client }) => client.install()));
  return failure === undefined ? null : refusedBy(failure, messages.notInstalled);
}

/** Unclaims those of these hosts that the run has or may have claimed. A host that does not answer stays claimed, and that is noted. */
export async function giveBack(run: RunContext, among: readonly HostId[] = run.program.hosts): Promise<void> {
  const { runId } = run.program;
  const replies = await goRound(run, {
    verb: "unclaim",
    record: runId,
    hosts: claimedHosts(standingOf(run)).filter((host) => among.includes(host)),
    act: (to) => unclaim(to, runId),
  });
  // A controller does without a host that was silent when it took over.
  const absent = claimedHosts(standingOf(run)).filter((host) => !run.clients.has(host));
  const kept = [...failuresOf(replies).map(({ host }) => host), ...absent];
  if (kept.length > 0) await note(run, "still-claimed", messages.stillClaimed(kept));
}

/** Ends a run that has not changed anything. */
export function refuseRun(run: RunContext, why: string, hint: string): Promise<RunOutcome> {
  return giveBackAndEnd(run, { kind: "refused", why, hint });
}

/** Unclaims all hosts and writes the last entry. */
export async function giveBackAndEnd(run: RunContext, outcome: RunOutcome): Promise<RunOutcome> {
  await giveBack(run);
  return endRun(run, outcome);
}

/**
 * Releases the records that finished runs left on the hosts; they can no longer be rolled back after that. An unfinished record of
 * another run blocks this run.
 *
 * @returns null, or the blocking record.
 */
export async function clearForeignRecords(run: RunContext): Promise<string | null> {
  const finished = new Map<string, HostId[]>();
  for (const [host, status] of await askEach(run, run.program.hosts, ({ client }) => client.observe())) {
    if (status.kind !== "done") return messages.notObserved(host, status);
    const foreign = status.value.records.filter(({ id }) => !id.startsWith(`${run.program.runId}-`));
    const open = foreign.find((record) => !isFinished(record));
    if (open !== undefined) return messages.foreignRecord(host, open);
    for (const { id } of foreign) finished.set(id, [...(finished.get(id) ?? []), host]);
  }
  for (const [record, hosts] of finished) await releaseRecord(run, record, hosts);
  return null;
}

function isFinished({ state, persisted }: HostRecord): boolean {
  return state === "reverted" || (state === "confirmed" && persisted !== "failed");
}

/** Releases a finished record. One that stays is harmless: the next run releases it. */
export async function releaseRecord(
  run: RunContext,
  record: string,
  hosts: readonly HostId[],
): Promise<void> {
  await goRound(run, { verb: "release", record, hosts, act: (to) => release(to, record) });
}

/** Flushes the caches of all hosts of the fleet. Returns null, or the failure. */
export async function flushAll(run: RunContext): Promise<string | null> {
  const { runId, hosts } = run.program;
  const replies = await goRound(run, { verb: "flush", record: runId, hosts, act: flush });
  return firstFailure(replies, messages.notFlushed);
}
