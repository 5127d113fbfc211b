import { describeReadings, type JournalNote, type RunProgram } from "#apply/engine/index.js";
import { compareCells } from "#hosts/probe/index.js";
import { type Cell, type CellReading, nameOfCell } from "#model/probes/index.js";
import type { OpenedHosts } from "./ports/opened-hosts.js";
import { mapGates } from "./program/gates.js";

/**
 * What a skipped or accepted `baseline` means for the gates: a probe that is not as expected before the change, twice in a row, says nothing
 * about the change. It is left out, unless the plan is to alter its result. The notes name those probes.
 */
export async function excuseBaseline(
  program: RunProgram,
  measure: OpenedHosts["measure"],
): Promise<{ readonly program: RunProgram; readonly notes: readonly JournalNote[] }> {
  const findOff = async (cells: readonly Cell[]): Promise<readonly CellReading[]> => {
    const { disagreements, notMeasured } = compareCells(cells.length === 0 ? [] : await measure(cells));
    return [...disagreements, ...notMeasured];
  };
  const off = await findOff((await findOff(program.baseline)).map(({ cell }) => cell));
  if (off.length === 0) return { program, notes: [] };
  const excused = new Map(off.map(({ cell }) => [nameOfCell(cell), cell.expected]));
  const detail = `The gates left out what was not as expected before the change: ${describeReadings(off, 3).join(" ")}`;
  return {
    program: mapGates(program, ({ cells }) =>
      cells.filter((cell) => excused.get(nameOfCell(cell)) !== cell.expected),
    ),
    notes: [{ what: "baseline-excused", detail }],
  };
}
