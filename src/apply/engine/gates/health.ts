import { notesIn } from "../journal/where-it-stood.js";
import type { RunControl } from "../ports/ports.js";
import type { RunEvent } from "../ports/run-event.js";
import { leaveIfWished, note, type RunContext } from "../rounds/context.js";
import { messages } from "../wording/messages.js";

const LOOK_MS = 2000;

/** What the journal's note of it is called. */
const HEALTH_BEFORE = "health-before";

/**
 * Notes how the cluster is before anything changes: what cannot be measured then is not asked for later, and what is ill is not touched.
 *
 * @returns null, or why the run must not begin.
 */
export async function lookAtHealth(run: RunContext): Promise<string | null> {
  const quorum = await run.ports.health("quorum");
  if (quorum.kind !== "healthy") return messages.noQuorum(quorum);
  const all = await run.ports.health("all");
  if (all.kind === "unhealthy") return messages.unhealthy(all.what);
  const detail = all.kind === "healthy" ? "healthy" : `not measured: ${all.why}`;
  await note(run, HEALTH_BEFORE, detail, { kind: HEALTH_BEFORE, isMeasured: all.kind === "healthy" });
  return null;
}

/**
 * Waits until the cluster is as healthy as it was before, within the policy's time. On the way forward a wish to take everything back ends
 * the waiting; on the way back it is being granted.
 *
 * @returns null, or what is wrong with the cluster.
 */
export async function awaitHealth(run: RunContext, way: "forward" | "back"): Promise<string | null> {
  const { clock, health, emit, control } = run.ports;
  const untilMs = clock.monotonicMs() + run.program.policy.healthTimeoutSeconds * 1000;
  const wasMeasured = notesIn(run.ports.journal.entries(), HEALTH_BEFORE).at(-1)?.isMeasured === true;
  for (;;) {
    leaveIfWished(run);
    const reading = await health("all");
    if (reading.kind === "healthy" || (reading.kind === "not-measured" && !wasMeasured)) return null;
    const leftMs = untilMs - clock.monotonicMs();
    const why =
      reading.kind === "unhealthy" ? messages.unhealthy(reading.what) : messages.noHealth(reading.why);
    if (leftMs <= 0 || (way === "forward" && control.wish() === "abort")) return why;
    emit({ kind: "waiting", for: why, secondsLeft: Math.round(leftMs / 1000) });
    await clock.sleep(Math.min(LOOK_MS, leftMs));
  }
}

/**
 * Watches what services say for the policy's time, unless nobody can hear them. Words in a log are no proof of anything: they are noted, and
 * the cluster and the matrix are measured after them.
 */
export async function watchLogs(run: RunContext): Promise<void> {
  const { health } = run.ports;
  if (run.program.policy.logWatchSeconds === 0) return;
  const first = await health("logs");
  const isHopeless = first.kind === "not-measured" && first.isHopeless === true;
  if (!isHopeless && !(await waitForLogs(run))) return;
  const logs = isHopeless ? first : await health("logs");
  const detail =
    logs.kind === "healthy" ? "nothing" : logs.kind === "unhealthy" ? logs.what.join("; ") : logs.why;
  await note(run, `logs-${logs.kind}`, detail);
}

/** False: the operator wants everything taken back. A wish to stop ends the watch early: no gate is left to stop after. */
async function waitForLogs(run: RunContext): Promise<boolean> {
  const { clock, control } = run.ports;
  const [startedMs, seconds] = [clock.monotonicMs(), run.program.policy.logWatchSeconds];
  const what = { for: messages.watchingLogs(), reason: "log-watch" } as const;
  if (await waitUntil(run, startedMs + seconds * 1000, what, ["abort", "after-gate"])) return true;
  if (control.wish() === "abort") return false;
  const detail = messages.watchCut(Math.round((clock.monotonicMs() - startedMs) / 1000), seconds);
  await note(run, "log-watch", detail);
  return true;
}

/**
 * Asks the cluster once more when it has had the time to notice who is cut off: until then it calls every host well that was so before.
 *
 * @param sinceMs when the last host changed, in monotonic milliseconds.
 * @returns null, or what is wrong with the cluster.
 */
export async function confirmHealth(run: RunContext, sinceMs: number): Promise<string | null> {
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

/** False: the operator has one of the wishes that end it. */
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
    await clock.sleep(Math.min(LOOK_MS, leftMs));
  }
  return true;
}
