import type { MeasureCells } from "#apply/engine/index.js";
import { distinctBy } from "#model/index.js";
import { type Cell, type CellReading, nameOfCell } from "#model/probes/index.js";
import { fewQuoted } from "#model/text/index.js";

/** Asks the controls of each lost cell. If some have lost its peer too and none reaches it, the peer is gone, and fails no gate. */
export function excusePeers(measure: MeasureCells): MeasureCells {
  return async (cells, options) => {
    const readings = await measure(cells, options);
    const asked = distinctBy(readings.flatMap(controlsOf), nameOfCell);
    if (asked.length === 0) return readings;
    const answers = new Map((await measure(asked)).map(({ cell, observed }) => [nameOfCell(cell), observed]));
    return readings.map((reading) => {
      const whoSaw = (observed: CellReading["observed"]): readonly string[] =>
        controlsOf(reading).flatMap((cell) => (answers.get(nameOfCell(cell)) === observed ? cell.from : []));
      if (whoSaw("delivered").length > 0)
        return {
          ...reading,
          why: `in use before the change; it still answers ${fewQuoted(whoSaw("delivered"))}`,
        };
      if (whoSaw("lost").length === 0) return reading;
      const why = `it has also stopped answering ${fewQuoted(whoSaw("lost"))}, which the run has not changed`;
      return { cell: reading.cell, observed: "not-measured", why, isGone: true };
    });
  };
}

function controlsOf({ cell: { to, controls = [] }, observed }: CellReading): readonly Cell[] {
  return observed === "lost" ? controls.map((from) => ({ from, to, expected: "any" })) : [];
}
