import type { CellReading } from "#model/probes/index.js";

/** Expected against observed. A cell that was not measured is neither an agreement nor a disagreement. */
export interface CellComparison {
  /** The number of measured cells that are as expected, including those for which any result is accepted. */
  readonly agreed: number;
  readonly disagreements: readonly CellReading[];
  readonly notMeasured: readonly CellReading[];
}

/** Compares readings with what their cells expect, cell by cell, also those that are expected to be lost. */
export function compareCells(readings: readonly CellReading[]): CellComparison {
  const notMeasured = readings.filter(({ observed }) => observed === "not-measured");
  const disagreements = readings.filter(
    ({ cell, observed }) =>
      observed !== "not-measured" && cell.expected !== "any" && cell.expected !== observed,
  );
  return { agreed: readings.length - notMeasured.length - disagreements.length, disagreements, notMeasured };
}
