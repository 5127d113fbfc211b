import { expect, it } from "vitest";
import { programWith } from "../../../../test/builders/run-examples.js";
import { cellNamed, runPhases } from "../../../../test/run/run-parts.js";
import { mapGates } from "./gates.js";

it("Each gate of a run is visited with its kind, its phase and its own cells", () => {
  const handwork = { hosts: [], steps: [], undo: [], expected: [cellNamed("m")] };
  const program = programWith({
    baseline: [cellNamed("s")],
    phases: runPhases({ expected: [cellNamed("p")] }, { handwork }),
  });
  expect(
    mapGates(program, ({ kind, phase, cells }) => cells.map((cell) => ({ ...cell, to: `${kind} ${phase}` }))),
  ).toEqual(
    programWith({
      baseline: [cellNamed("s start 0")],
      phases: runPhases(
        { expected: [cellNamed("p phase 1")] },
        { handwork: { ...handwork, expected: [cellNamed("m manual 2")] } },
      ),
    }),
  );
});
