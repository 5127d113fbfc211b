import { type RunPhase, type RunPolicy, waitSecondsOf } from "#apply/engine/index.js";

/** How long one measurement of the matrix may take, with lost probes tried twice. */
const PROBE_SECONDS = 5;

/** A measurement of many cells gets that time again for each this many. */
const CELLS_PER_PROBE = 5000;

/** The time a phase needs between arming and the rollback timer firing, in seconds. */
export interface DeadlineBudget {
  /** The minimum in which a phase can be confirmed: the gate passes on its first try. */
  readonly least: number;
  /** With the gates' full timeouts. */
  readonly patient: number;
}

type Timing = Pick<RunPolicy, "requestTimeoutMs" | "confirmMarginSeconds" | "order">;

/**
 * The time that the slowest phase needs from arming its first host to confirming its last:
 *
 * `least = request (arming the others) + request x turns (switching) + settle + probes x 5 s + request (confirming) + margin`
 *
 * where `turns` is 1 in lock-step, or the number of hosts if they go one by one. `patient` adds the time a restart or activation may take, and
 * the gate to measure a large fleet and agree. The rollback timer is armed for `patient` unless the operator overrides it.
 */
export function deadlineBudget(
  phases: readonly (Pick<RunPhase, "steps" | "gate"> & Partial<Pick<RunPhase, "expected">>)[],
  timing: Timing,
): DeadlineBudget {
  const needed = phases.map(({ steps, gate, expected = [] }) => {
    const request = Math.ceil(timing.requestTimeoutMs / 1000);
    const restartBatches = timing.order === "one-by-one" ? Math.max(1, steps.length) : 1;
    const quiet = gate.settleSeconds + gate.consecutive * PROBE_SECONDS;
    const least = request * (2 + restartBatches) + quiet + timing.confirmMarginSeconds;
    const restarts = waitSecondsOf({ steps }) * restartBatches;
    const large = gate.consecutive * PROBE_SECONDS * Math.floor(expected.length / CELLS_PER_PROBE);
    return { least, patient: least + restarts + large + gate.timeoutSeconds };
  });
  return {
    least: Math.max(0, ...needed.map(({ least }) => least)),
    patient: Math.max(0, ...needed.map(({ patient }) => patient)),
  };
}
