import type { RunControl } from "../ports/ports.js";
import type { RunEvent } from "../ports/run-event.js";
import { leaveIfWished, type RunContext } from "./context.js";

const INSPECTION_MS = 2000;

/** A pause, and what the operator is told about it. */
interface Pause extends Pick<Extract<RunEvent, { kind: "waiting" }>, "for" | "reason"> {
  /** The requests that end it; by default an abort. */
  readonly endedBy?: readonly ReturnType<RunControl["wish"]>[];
  /** The end of the whole wait, if more pauses may follow. */
  readonly limitMs?: number;
}

/** Pauses until a monotonic time, and shows what for. Returns false if the operator has ended the pause. */
export async function waitUntil(
  run: RunContext,
  untilMs: number,
  { endedBy = ["abort"], limitMs = untilMs, ...what }: Pause,
): Promise<boolean> {
  const { clock, emit, control } = run.ports;
  for (let nowMs = clock.monotonicMs(); nowMs < untilMs; nowMs = clock.monotonicMs()) {
    leaveIfWished(run);
    if (endedBy.includes(control.wish())) return false;
    emit({ kind: "waiting", ...what, secondsLeft: Math.round((limitMs - nowMs) / 1000) });
    await clock.sleep(Math.min(INSPECTION_MS, untilMs - nowMs));
  }
  return true;
}
