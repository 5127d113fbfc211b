import type { HostId } from "#model/index.js";
import { type Deadline, extend, recordOf } from "../host-client/subcommands.js";
import type { HostStatus } from "../terms/host-record.js";
import { messages } from "../wording/messages.js";
import { deadlineKey, leaveIfWished, OVER, type RunContext, standingOf } from "./context.js";
import { askEach, goRound, hostsWith, type RoundOrder, type RoundReplies } from "./round.js";

/** The time a rollback timer needs to revert its change. */
const GRACE_MS = 2000;
const INSPECTION_MS = 1000;
/** `ufw limit` blocks the sixth connection within 30 s. */
const RECONNECT_MS = 10_000;

/** A round that sets the rollback timers of a record. Each deadline is noted as soon as its host answers. */
export function setTimers(run: RunContext, order: RoundOrder<Deadline>): Promise<RoundReplies<Deadline>> {
  return goRound(run, {
    ...order,
    act: async (to, host) => {
      const reply = await order.act(to, host);
      if (reply.kind === "done") run.deadlines.set(deadlineKey(order.record, host), reply.value);
      return reply;
    },
  });
}

/** Restarts the rollback timers of a record with the given number of seconds. */
export function extendTimers(
  run: RunContext,
  record: string,
  hosts: readonly HostId[],
  seconds: number,
): Promise<RoundReplies<Deadline>> {
  return setTimers(run, {
    verb: "extend",
    record,
    hosts,
    act: (to, host) =>
      extend(to, record, seconds, run.deadlines.get(deadlineKey(record, host))?.bootId ?? ""),
  });
}

/**
 * Waits until the rollback timers of these silent hosts have fired, if they were armed at all, and tries to reach them meanwhile. A timer
 * with an unknown deadline, as after a resume, may just have been set, so it gets its full time.
 *
 * @param askAgain repeats the request for hosts that answer, and returns those that fell silent again.
 * @returns the hosts that stayed silent.
 */
export async function waitForRollbackTimers(
  run: RunContext,
  record: string,
  hosts: readonly HostId[],
  askAgain: (hosts: readonly HostId[]) => Promise<readonly HostId[]>,
): Promise<readonly HostId[]> {
  const { clock, emit } = run.ports;
  const fullMs = clock.monotonicMs() + run.program.policy.deadlineSeconds * 1000;
  const latestOf = (host: HostId): number => run.deadlines.get(deadlineKey(record, host))?.latestMs ?? fullMs;
  let silent = hosts;
  for (let triedMs = clock.monotonicMs(); silent.length > 0;) {
    leaveIfWished(run);
    const leftMs = Math.max(...silent.map(latestOf)) + GRACE_MS - clock.monotonicMs();
    if (leftMs <= 0) break;
    emit({ kind: "waiting", for: messages.deadMen(silent), secondsLeft: Math.round(leftMs / 1000) });
    if (clock.monotonicMs() - triedMs < RECONNECT_MS) {
      await clock.sleep(Math.min(INSPECTION_MS, leftMs));
      continue;
    }
    const back = hostsWith(await askEach(run, silent, ({ client }) => client.observe()), ["done"]);
    const lostAgain = await askAgain(back);
    silent = silent.filter((host) => !back.includes(host) || lostAgain.includes(host));
    triedMs = clock.monotonicMs();
  }
  return silent;
}

/**
 * Reads from a host's status the time left on this run's rollback timers, which another controller started. A timer that is not running
 * counts as expired.
 */
export function learnRollbackTimers(run: RunContext, host: HostId, status: HostStatus): void {
  const nowMs = run.ports.clock.monotonicMs();
  for (const { id, hosts } of standingOf(run).records) {
    if (!hosts.has(host)) continue;
    const left = recordOf(status, id)?.secondsLeft ?? null;
    const untilMs = nowMs + (left ?? 0) * 1000;
    // A host counts whole seconds.
    const told = { earliestMs: untilMs - 1000, latestMs: untilMs + 1000, bootId: status.bootId };
    run.deadlines.set(deadlineKey(id, host), left === null ? OVER : told);
  }
}
