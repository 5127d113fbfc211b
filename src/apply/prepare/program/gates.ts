import type { RunProgram } from "#apply/engine/index.js";
import type { Cell } from "#model/probes/index.js";

/** A point at which a run measures: at its start, after the manual steps of a phase, or at the end of a phase. */
interface Gate {
  readonly kind: "start" | "manual" | "phase";
  /** Counted from 1; 0 at the start. */
  readonly phase: number;
  readonly cells: readonly Cell[];
}

/** Checks something that the model cannot predict: it measures before the run, and tells the gates what to expect. */
export interface GateProbe {
  /** Measured once, before the first phase. */
  readonly baseline: readonly Cell[];
  readonly gates: readonly Gate["kind"][];
  /** All cells of one of these gates. `worked` tells whether a cell of the baseline was delivered. */
  readonly expect: (gate: Gate, worked: (cell: CellEnds) => boolean) => readonly Cell[];
}

/** A cell without its expectation. */
export type CellEnds = Pick<Cell, "from" | "to">;

/** Replaces the cells of every gate of a run. */
export function mapGates(program: RunProgram, cellsOf: (gate: Gate) => readonly Cell[]): RunProgram {
  return {
    ...program,
    baseline: cellsOf({ kind: "start", phase: 0, cells: program.baseline }),
    phases: program.phases.map((each) => {
      const { number: phase, handwork, expected } = each;
      const mapped = { ...each, expected: cellsOf({ kind: "phase", phase, cells: expected }) };
      if (handwork === undefined) return mapped;
      const manual = cellsOf({ kind: "manual", phase, cells: handwork.expected });
      return { ...mapped, handwork: { ...handwork, expected: manual } };
    }),
  };
}
