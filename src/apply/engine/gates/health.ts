import { isSameValue } from "#model/index.js";
import { notesIn } from "../journal/where-it-stood.js";
import type { HealthReading, Heartbeats, RunControl } from "../ports/ports.js";
import type { RunEvent } from "../ports/run-event.js";
import { leaveIfWished, note, type RunContext } from "../rounds/context.js";
import { rulesOfRun } from "../terms/run-rules.js";
import { messages } from "../wording/messages.js";

const INSPECTION_MS = 2000;

/** The name of its journal note. */
const HEALTH_BEFORE = "health-before";

/**
 * Records the cluster's health before anything changes. Anything unmeasurable now is not required later, and an unhealthy cluster is
 * not touched.
 *
 * @returns null, or why the run must not begin.
 */
export async function inspectHealth(run: RunContext): Promise<string | null> {
  const all = await run.ports.health("all");
  const quorum = all.kind === "healthy" ? all : await run.ports.health("quorum");
  if (quorum.kind !== "healthy") return messages.noQuorum(quorum);
  if (all.kind === "unhealthy") return messages.unhealthy(all.what);
  const detail = all.kind === "healthy" ? "healthy" : `not measured: ${all.why}`;
  await note(run, HEALTH_BEFORE, detail, { kind: HEALTH_BEFORE, isMeasured: all.kind === "healthy" });
  return null;
}

/**
 * Waits until the cluster is as healthy as before, within the policy's timeout. Going forward, an abort request ends the wait; during
 * rollback it is already being honoured.
 *
 * @returns null, or what is wrong with the cluster.
 */
export async function awaitHealth(run: RunContext, way: "forward" | "back"): Promise<string | null> {
  const { clock, emit, control } = run.ports;
  const untilMs = clock.monotonicMs() + run.program.policy.healthTimeoutSeconds * 1000;
  for (;;) {
    leaveIfWished(run);
    const why = await findIllness(run);
    if (why === null) return null;
    const leftMs = untilMs - clock.monotonicMs();
    if (leftMs <= 0 || (way === "forward" && control.wish() === "abort")) return why;
    emit({ kind: "waiting", for: why, secondsLeft: Math.round(leftMs / 1000) });
    await clock.sleep(Math.min(INSPECTION_MS, leftMs));
  }
}

/** Returns null if the cluster is as healthy as before the run, or else what is wrong with it. */
export async function findIllness({ ports }: RunContext): Promise<string | null> {
  const reading = await ports.health("all");
  if (reading.kind === "healthy") return null;
  if (reading.kind === "unhealthy") return messages.unhealthy(reading.what);
  const wasMeasured = notesIn(ports.journal.entries(), HEALTH_BEFORE).at(-1)?.isMeasured === true;
  return wasMeasured ? messages.noHealth(reading.why) : null;
}

/**
 * After the last phase, waits until the cluster is healthy and has had time to notice any harm. After a light change, heartbeats and
 * clean logs take the place of that time.
 *
 * @returns null, or what is wrong with the cluster.
 */
export async function awaitLastingHealth(run: RunContext): Promise<string | null> {
  const { finalWait } = rulesOfRun(run.program);
  const startedMs = run.ports.clock.monotonicMs();
  const isCurrent = finalWait !== "lag" && (await awaitHeartbeats(run));
  const watchedMs = run.ports.clock.monotonicMs() - startedMs;
  const ill = await awaitHealth(run, "forward");
  if (ill !== null) return ill;
  const hasWatched = await watchLogs(run, watchedMs, isCurrent && finalWait === "heartbeats-and-logs");
  if (!isCurrent) return confirmHealth(run, startedMs);
  return hasWatched ? awaitHealth(run, "forward") : null;
}

/** After this long, the status of a node tells as much. */
const HEARTBEATS_MS = 60_000;

/** Between two readings, and for an event to reach the API server. */
const HEARTBEAT_PAUSE_MS = 1000;

/** Whether, from now on, every node renews its Lease and every probe of a pod runs, while none fails. */
async function awaitHeartbeats(run: RunContext): Promise<boolean> {
  const { clock, heartbeats = async () => null } = run.ports;
  const first = await heartbeats();
  if (first === null) return false;
  if (first.renewals.length === 0) return true;
  if (first.probeSeconds * 1000 >= HEARTBEATS_MS) return false;
  const endMs = clock.monotonicMs() + HEARTBEATS_MS;
  for (let waitMs = first.probeSeconds * 1000; clock.monotonicMs() < endMs; waitMs = 0) {
    const untilMs = Math.min(endMs, clock.monotonicMs() + waitMs + HEARTBEAT_PAUSE_MS);
    if (!(await waitUntil(run, untilMs, { for: messages.heartbeats() }))) return false;
    const now = await heartbeats();
    if (now === null || hasNewFailure(first, now)) return false;
    if (now.renewals.every((time, node) => time !== first.renewals[node])) return true;
  }
  return false;
}

function hasNewFailure(first: Heartbeats, now: Heartbeats): boolean {
  return [...now.failedProbes].some(([pod, count]) => count !== first.failedProbes.get(pod));
}

/**
 * Watches the service logs for the time set by the policy, unless they cannot be read. With `endsEarly`, clean logs since the start of
 * the run suffice, and so do complaints about load that have stopped. Log messages prove nothing: they are noted, and the cluster and the
 * matrix are measured afterwards.
 *
 * @param watchedMs the part of that time that has passed already.
 * @returns whether it has waited.
 */
async function watchLogs(run: RunContext, watchedMs: number, endsEarly: boolean): Promise<boolean> {
  const { clock, health } = run.ports;
  if (run.program.policy.logWatchSeconds === 0) return false;
  const first = await health("logs");
  const isHopeless = first.kind === "not-measured" && first.isHopeless === true;
  const waits = !isHopeless && !(endsEarly && first.kind === "healthy");
  const startedMs = clock.monotonicMs() - watchedMs;
  const waitsInFull = waits && !(endsEarly && (await hasLoadPassed(run, first)));
  if (waitsInFull && !(await waitForLogs(run, startedMs))) return true;
  const logs = waitsInFull ? await health("logs") : first;
  const detail =
    logs.kind === "healthy" ? "nothing" : logs.kind === "unhealthy" ? logs.what.join("; ") : logs.why;
  await note(run, `logs-${logs.kind}`, detail);
  return waits;
}

/** Twice the election timeout of k3s: by then, the followers of a leader that is still stuck have complained. */
const QUIET_MS = 10_000;

/**
 * The run's own work can slow down etcd, if many hosts share a disk. That ends with the work, unlike the trouble of a network disk whose
 * route has changed.
 */
async function hasLoadPassed(run: RunContext, logs: HealthReading): Promise<boolean> {
  const { clock, health } = run.ports;
  if (logs.kind !== "unhealthy" || !logs.isOnlyLoad) return false;
  const hasWaited = await waitUntil(run, clock.monotonicMs() + QUIET_MS, { for: messages.watchingLogs() });
  return hasWaited && isSameValue(await health("logs"), logs);
}

/** Returns false if the operator wants everything rolled back. A stop request ends the watch early, as no gate remains to stop after. */
async function waitForLogs(run: RunContext, startedMs: number): Promise<boolean> {
  const { clock, control } = run.ports;
  const seconds = run.program.policy.logWatchSeconds;
  const what = { for: messages.watchingLogs(), reason: "log-watch" } as const;
  if (await waitUntil(run, startedMs + seconds * 1000, what, ["abort", "after-gate"])) return true;
  if (control.wish() === "abort") return false;
  const detail = messages.watchCut(Math.round((clock.monotonicMs() - startedMs) / 1000), seconds);
  await note(run, "log-watch", detail);
  return true;
}

/**
 * Checks the cluster again once it has had time to notice hosts that are cut off: until then it reports every previously healthy host
 * as healthy.
 *
 * @param sinceMs when the last host changed, in monotonic milliseconds.
 * @returns null, or what is wrong with the cluster.
 */
async function confirmHealth(run: RunContext, sinceMs: number): Promise<string | null> {
  const { clock, health } = run.ports;
  const askedMs = clock.monotonicMs();
  const reading = await health("all");
  if (reading.kind !== "healthy") return awaitHealth(run, "forward");
  const untilMs = sinceMs + (reading.lagSeconds ?? 0) * 1000;
  if (askedMs >= untilMs) return null;
  return (await waitUntil(run, untilMs, { for: messages.outlastingLag() }))
    ? awaitHealth(run, "forward")
    : null;
}

/** Returns false if the operator makes one of the requests that end the wait. */
async function waitUntil(
  run: RunContext,
  untilMs: number,
  what: Pick<Extract<RunEvent, { kind: "waiting" }>, "for" | "reason">,
  endedBy: readonly ReturnType<RunControl["wish"]>[] = ["abort"],
): Promise<boolean> {
  const { clock, emit, control } = run.ports;
  for (let leftMs = untilMs - clock.monotonicMs(); leftMs > 0; leftMs = untilMs - clock.monotonicMs()) {
    leaveIfWished(run);
    if (endedBy.includes(control.wish())) return false;
    emit({ kind: "waiting", ...what, secondsLeft: Math.round(leftMs / 1000) });
    await clock.sleep(Math.min(INSPECTION_MS, leftMs));
  }
  return true;
}
