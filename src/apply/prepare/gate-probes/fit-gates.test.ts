import { expect, it } from "vitest";
import { hostId } from "#model/index.js";
import type { Cell, CellReading } from "#model/probes/index.js";
import { measureBefore } from "./fit-gates.js";

const CELLS = ["10.0.0.1", "10.0.0.2"].map((to): Cell => ({ from: hostId("n1"), to, expected: "any" }));

/** The second cell cannot be measured at first. */
function failing(times: number) {
  let left = times;
  return async (cells: readonly Cell[]): Promise<readonly CellReading[]> =>
    cells.map((cell) =>
      cell === CELLS[1] && left-- > 0
        ? { cell, observed: "not-measured", why: "no answer" }
        : { cell, observed: "delivered", why: "" },
    );
}

it("A host that is silent for a moment keeps its gates", async () => {
  expect(await measureBefore(CELLS, failing(2), 3)).toEqual({
    readings: CELLS.map((cell) => ({ cell, observed: "delivered", why: "" })),
    notes: [],
  });
});

it("The operator is told what no gate will measure", async () => {
  expect((await measureBefore(CELLS, failing(3), 3)).notes).toEqual([
    { what: "baseline-excused", detail: expect.stringMatching(/`n1`.*`10.0.0.2`.*no answer/) },
  ]);
});
