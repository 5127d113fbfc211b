import type { Heartbeats } from "../ports/ports.js";
import type { RunContext } from "../rounds/context.js";
import { waitUntil } from "../rounds/wait-until.js";
import { messages } from "../wording/messages.js";

/**
 * The longest wait for Leases. By then Kubernetes has marked a silent node as not ready, which the health check sees.
 */
const NODES_MS = 60_000;

/** For pods whose probes are rare or keep failing, and for logs that keep complaining. */
export const LONGEST_WATCH_SECONDS = 120;

/** Between two readings, and for an event to reach the API server. */
const PAUSE_MS = 1000;

/** The default period and timeout of a probe. Leases are renewed as often. */
const USUAL_MS = 11_000;

/** `absent`: there is no Kubernetes to ask. `missing`: the heartbeats cannot be read, have not come in time, or the operator has aborted. */
type Evidence = "absent" | "seen" | "missing";

/** For each pod: how often it had failed when it was last seen, and when all its probes will have run since. */
type Watched = Map<string, { readonly failures: number; readonly dueMs: number }>;

/**
 * Waits for what a cluster knows long before its status changes: from now on, every node renews its Lease, every restarted node has set
 * up its pod network, and every ready pod passes its probes. A pod that fails is watched until it passes them or is no longer ready. So
 * the next health check is up to date.
 *
 * @param mostSeconds a shorter limit than the usual ones.
 */
export async function awaitHeartbeats(
  run: RunContext,
  mostSeconds = LONGEST_WATCH_SECONDS,
): Promise<Evidence> {
  const { clock, heartbeats = async () => null } = run.ports;
  const startedMs = clock.monotonicMs();
  const first = await heartbeats({ sendsProbes: true });
  if (first === null) return "missing";
  if (first.renewals.size === 0) return "absent";
  const watched: Watched = new Map();
  for (const [id, { failures, dueSeconds }] of first.pods)
    watched.set(id, {
      failures,
      dueMs: dueSeconds === 0 ? 0 : clock.monotonicMs() + dueSeconds * 1000 + PAUSE_MS,
    });
  const endMs = startedMs + Math.min(mostSeconds, LONGEST_WATCH_SECONDS) * 1000;
  for (let [last, askedMs] = [first, startedMs]; ;) {
    const { what, dueMs } = findAwaited(first, last, watched, askedMs);
    if (what === null) return "seen";
    const limitMs = dueMs > askedMs ? endMs : Math.min(endMs, startedMs + NODES_MS);
    const nowMs = clock.monotonicMs();
    const nextMs = Math.min(
      limitMs,
      Math.max(nowMs + PAUSE_MS, Math.min(dueMs, nowMs + USUAL_MS + PAUSE_MS)),
    );
    if (nowMs >= limitMs || !(await waitUntil(run, nextMs, { for: what, limitMs }))) return "missing";
    const now = await heartbeats({ sendsProbes: false });
    if (now === null) continue;
    [last, askedMs] = [now, nextMs];
    watchAgain(watched, now, clock.monotonicMs());
  }
}

/** What a reading that began at `askedMs` leaves open, and when the last pod is due. */
function findAwaited(
  first: Heartbeats,
  { renewals, starting, pods }: Heartbeats,
  watched: Watched,
  askedMs: number,
): { readonly what: string | null; readonly dueMs: number } {
  const nodes = [...renewals].flatMap(([node, time]) => (time === first.renewals.get(node) ? node : []));
  const due = [...pods]
    .map(([id, { name }]) => ({ name, dueMs: watched.get(id)?.dueMs ?? 0 }))
    .filter(({ dueMs }) => dueMs > askedMs)
    .sort((one, other) => other.dueMs - one.dueMs);
  const names = due.map(({ name }) => name);
  const isOver = nodes.length + starting.length + names.length === 0;
  return { what: isOver ? null : messages.heartbeats(nodes, starting, names), dueMs: due[0]?.dueMs ?? 0 };
}

/** A pod that is seen for the first time has just become ready, so it has passed. */
function watchAgain(watched: Watched, { pods }: Heartbeats, nowMs: number): void {
  for (const [id, { failures, seconds }] of pods) {
    const known = watched.getOrInsert(id, { failures, dueMs: 0 });
    if (known.failures !== failures)
      watched.set(id, { failures, dueMs: nowMs + Math.max(USUAL_MS, seconds * 1000) + PAUSE_MS });
  }
}
