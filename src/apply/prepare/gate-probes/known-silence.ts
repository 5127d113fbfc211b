import type { MeasureCells } from "#apply/engine/index.js";
import { type Cell, type CellReading, nameOfCell } from "#model/probes/index.js";

/** After a longer pause, such as a prompt or a wait for the cluster, someone else may have opened the path. */
const SILENCE_HOLDS_MS = 10_000;

/**
 * A probe that must fail takes its whole timeout. So it is not sent again if it failed the last time, that was a moment ago, and the
 * caller says that no step has come between. Every other probe is always sent.
 *
 * @param nowMs a monotonic clock.
 */
export function spareKnownSilence(measure: MeasureCells, nowMs: () => number): MeasureCells {
  const silentAtMs = new Map<string, number>();
  return async (cells, options) => {
    const startedMs = nowMs();
    const isKnown = (cell: Cell): boolean =>
      options?.isUnchanged === true &&
      cell.expected === "lost" &&
      startedMs - (silentAtMs.get(nameOfCell(cell)) ?? -Infinity) < SILENCE_HOLDS_MS;
    const known = cells.filter(isKnown);
    const readings = await measure(
      cells.filter((cell) => !isKnown(cell)),
      options,
    );
    for (const { cell, observed } of readings) {
      if (observed === "lost") silentAtMs.set(nameOfCell(cell), startedMs);
      else silentAtMs.delete(nameOfCell(cell));
    }
    return [...readings, ...known.map((cell): CellReading => ({ cell, observed: "lost", why: "" }))];
  };
}
