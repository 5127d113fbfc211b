import { isSameValue } from "#model/index.js";
import { notesIn } from "../journal/where-it-stood.js";
import type { HealthReading } from "../ports/ports.js";
import { leaveIfWished, note, type RunContext } from "../rounds/context.js";
import { waitUntil } from "../rounds/wait-until.js";
import { rulesOfRun } from "../terms/run-rules.js";
import { messages } from "../wording/messages.js";
import { awaitHeartbeats, LONGEST_WATCH_SECONDS } from "./heartbeats.js";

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
 * After the last phase, waits until the cluster is healthy, and until its heartbeats show that this is up to date. Without them, it gets
 * the time that it needs to notice harm.
 *
 * @returns null, or what is wrong with the cluster.
 */
export async function awaitLastingHealth(run: RunContext): Promise<string | null> {
  const startedMs = run.ports.clock.monotonicMs();
  const ill = (await awaitHealth(run, "forward")) ?? (await outlastRouters(run, startedMs));
  if (ill !== null) return ill;
  const healthyMs = run.ports.clock.monotonicMs();
  const evidence = rulesOfRun(run.program).needsHealthyCluster ? await awaitHeartbeats(run) : "absent";
  const hasWatched = await watchLogs(run, healthyMs);
  if (evidence === "missing") return confirmHealth(run, startedMs, messages.outlastingLag());
  return evidence === "seen" || hasWatched ? awaitHealth(run, "forward") : null;
}

/** As long as Kubernetes takes to give up a node. */
const UNSEEN_HARM_SECONDS = 60;

/**
 * Gives harm that a router hides the time to show. If Kubernetes cannot be asked, etcd and the last matrix still show it, so the run waits
 * wherever services run, unless the operator has set a time.
 */
async function outlastRouters(run: RunContext, sinceMs: number): Promise<string | null> {
  const { unseenHarm, policy } = run.program;
  if (unseenHarm === undefined) return null;
  const hasServices = policy.readsLogs === true && !isHopeless(await run.ports.health("logs"));
  return confirmHealth(run, sinceMs, messages.unseenHarm(unseenHarm), hasServices ? UNSEEN_HARM_SECONDS : 0);
}

function isHopeless(logs: HealthReading): boolean {
  return logs.kind === "not-measured" && logs.isHopeless === true;
}

/**
 * Reads the service logs, at the end of the time that the policy sets. That time also lets late harm show, so it passes even if no log can
 * be read. Without one, it waits only while they keep complaining. Log messages prove nothing: they are noted, and the cluster and the
 * matrix are measured afterwards.
 *
 * @param startedMs when that time began.
 * @returns whether it has waited.
 */
async function watchLogs(run: RunContext, startedMs: number): Promise<boolean> {
  const { logWatchSeconds, readsLogs } = run.program.policy;
  if (logWatchSeconds > 0) {
    const logs = await waitForLogs(run, startedMs);
    if (logs !== null) await noteLogs(run, logs);
    return true;
  }
  if (readsLogs !== true) return false;
  const first = await run.ports.health("logs");
  const waits = first.kind === "unhealthy";
  await noteLogs(run, waits ? await awaitQuiet(run, first, startedMs) : first);
  return waits;
}

async function noteLogs(run: RunContext, logs: HealthReading): Promise<void> {
  const detail =
    logs.kind === "healthy" ? "nothing" : logs.kind === "unhealthy" ? logs.what.join("; ") : logs.why;
  await note(run, `logs-${logs.kind}`, detail);
}

/** A stop request ends a wait for the logs, as no gate remains to stop after. */
const ENDS_WATCH = ["abort", "after-gate"] as const;

/** Returns the logs at the end, or null if the operator wants everything rolled back. */
async function waitForLogs(run: RunContext, startedMs: number): Promise<HealthReading | null> {
  const { clock, control, health } = run.ports;
  const seconds = run.program.policy.logWatchSeconds;
  const what = { for: messages.watchingLogs(), reason: "log-watch", endedBy: ENDS_WATCH } as const;
  if (!(await waitUntil(run, startedMs + seconds * 1000, what))) {
    if (control.wish() === "abort") return null;
    const detail = messages.watchCut(Math.round((clock.monotonicMs() - startedMs) / 1000), seconds);
    await note(run, "log-watch", detail);
  }
  return health("logs");
}

/** Twice the election timeout of k3s: by then, the followers of a leader that is still stuck have complained. */
const QUIET_MS = 10_000;

/** The run's own work can upset etcd. That ends with the work, unlike the trouble of a peer or a network disk whose path has changed. */
async function awaitQuiet(run: RunContext, first: HealthReading, startedMs: number): Promise<HealthReading> {
  const { clock, health } = run.ports;
  const limitMs = startedMs + LONGEST_WATCH_SECONDS * 1000;
  const what = { for: messages.quietLogs(), endedBy: ENDS_WATCH, limitMs };
  let last = first;
  while (clock.monotonicMs() < limitMs) {
    if (!(await waitUntil(run, Math.min(limitMs, clock.monotonicMs() + QUIET_MS), what))) break;
    const now = await health("logs");
    if (now.kind !== "unhealthy" || isSameValue(now, last)) break;
    last = now;
  }
  return last;
}

/**
 * Checks the cluster again once it has had time to notice hosts that are cut off: until then it reports every previously healthy host
 * as healthy.
 *
 * @param sinceMs when the last host changed, in monotonic milliseconds.
 * @param seconds the time for a cluster that names no lag.
 * @returns null, or what is wrong with the cluster.
 */
async function confirmHealth(
  run: RunContext,
  sinceMs: number,
  why: string,
  seconds = 0,
): Promise<string | null> {
  const { clock, health } = run.ports;
  const askedMs = clock.monotonicMs();
  const reading = await health("all");
  if (reading.kind !== "healthy") return awaitHealth(run, "forward");
  const untilMs = sinceMs + (reading.lagSeconds ?? seconds) * 1000;
  if (askedMs >= untilMs) return null;
  return (await waitUntil(run, untilMs, { for: why })) ? awaitHealth(run, "forward") : null;
}
