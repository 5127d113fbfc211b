import type { RunContext } from "../rounds/context.js";
import type { RunPhase } from "../terms/run-program.js";
import { LASTING_MS } from "./lasting-failures.js";
import type { GateAsk } from "./measure.js";

/** Shorter losses are usual while neighbours and routes settle. A gate that gives up early has then not ended yet. */
const LOSING_MS = LASTING_MS / 2;
const READING_MS = 10_000;

/**
 * Has the hosts read once, if a gate keeps losing probes. That happens only while the gate has twice the time for it, so it ends long
 * before the rollback needs the sessions. A guarded phase reads its hosts anyway, and the fault of a fix is known.
 */
export function keepEvidenceOnce(
  { ports, program }: RunContext,
  phase: RunPhase,
): NonNullable<GateAsk["betweenRounds"]> {
  let isWanted = phase.isGuarded !== true && program.fix === undefined;
  let workedMs = ports.clock.monotonicMs();
  return async (readings, leftMs) => {
    const nowMs = ports.clock.monotonicMs();
    const hasLoss = readings.some(
      ({ cell, observed }) => cell.expected === "delivered" && observed === "lost",
    );
    if (!hasLoss) workedMs = nowMs;
    const isTime = nowMs - workedMs >= LOSING_MS && leftMs >= 2 * READING_MS;
    if (!isWanted || !isTime || ports.control.wish() !== "go-on") return;
    isWanted = false;
    await ports.keepEvidence?.(phase.number, readings, READING_MS);
  };
}
