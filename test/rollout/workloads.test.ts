import { expect, it } from "vitest";
import { type JournalEntry, type RunProgram, runProgram } from "#apply/engine/index.js";
import { hostId } from "#model/index.js";
import { type CellReading, nameTarget } from "#model/probes/index.js";
import { buildProgram, Controller, FakeFleet } from "./fake-fleet.js";

const cell = { from: hostId("h1"), to: nameTarget("service", "shop/web"), expected: "delivered" } as const;

/** A run in whose phases a Service has this reading. */
async function runWith(
  reading: Omit<CellReading, "cell" | "why">,
  strategy: RunProgram["strategy"] = "live",
) {
  const plain = buildProgram({ strategy });
  const phases = plain.phases.map((phase) => ({ ...phase, expected: [...phase.expected, cell] }));
  let entries = (): readonly JournalEntry[] => [];
  let asked = 0;
  const outcome = await new Controller(new FakeFleet(plain)).run((ports) => {
    entries = () => ports.journal.entries();
    const measure: typeof ports.measure = async (cells) => {
      const others = await ports.measure(cells.filter((each) => each !== cell));
      if (!cells.includes(cell)) return others;
      asked += 1;
      return [...others, { ...reading, cell, why: "" }];
    };
    return runProgram({ ...plain, phases }, { ...ports, measure });
  });
  const warnings = entries().filter((entry) => entry.kind === "note" && entry.what === "workloads-gone");
  return { kind: outcome?.kind, asked, warnings: warnings.length };
}

it.each(["lost", "not-measured"] as const)("A Service that is %s rolls a run back", async (observed) => {
  expect(await runWith({ observed })).toMatchObject({ kind: "rolled-back" });
});

it("A Service that is gone causes one warning and no rollback", async () => {
  expect(await runWith({ observed: "not-measured", isGone: true })).toMatchObject({
    kind: "done",
    warnings: 1,
  });
});

it("A stopped cluster's Services are measured only after it has started again", async () => {
  expect(await runWith({ observed: "delivered" }, "full-stop")).toMatchObject({ kind: "done", asked: 1 });
});
