import { expect, it } from "vitest";
import type { Cell, CellReading } from "#model/probes/index.js";
import { buildProgram } from "../../../test/rollout/fake-fleet.js";
import { excuseBaseline } from "./excuse-baseline.js";

const BUILT = buildProgram({ hosts: 3, phases: 1 });
const PROGRAM = { ...BUILT, baseline: BUILT.phases[0]?.expected ?? [] };
const [BROKEN, ...OTHERS] = PROGRAM.baseline;

/** The first cell gives these results in turn. */
function measuring(...results: CellReading["observed"][]) {
  return async (cells: readonly Cell[]): Promise<readonly CellReading[]> =>
    cells.map((cell) => ({ cell, why: "", observed: (cell === BROKEN && results.shift()) || "delivered" }));
}

it.each(["lost", "not-measured"] as const)(
  "No gate waits for a probe that is %s before the change",
  async (result) => {
    const { program, notes } = await excuseBaseline(PROGRAM, measuring(result, result));
    expect([program.baseline, program.phases[0]?.expected]).toEqual([OTHERS, OTHERS]);
    expect(notes).toMatchObject([
      { what: "baseline-excused", detail: expect.stringContaining(`${BROKEN?.to}`) },
    ]);
  },
);

it("One lost ping excuses nothing", async () => {
  expect(await excuseBaseline(PROGRAM, measuring("lost"))).toEqual({ program: PROGRAM, notes: [] });
});

it("A gate still demands a result that the plan is to bring about", async () => {
  const { program } = await excuseBaseline(BUILT, measuring());
  expect(program).toEqual({ ...BUILT, baseline: [] });
});
