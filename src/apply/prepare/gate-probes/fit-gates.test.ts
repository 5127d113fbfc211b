import { describe, expect, it, vi } from "vitest";
import { err, hostId, need } from "#model/index.js";
import type { Cell, CellReading } from "#model/probes/index.js";
import { programWith } from "../../../../test/builders/run-examples.js";
import { asNames, cellNamed, lanOf, readyWith, runPhases } from "../../../../test/run/run-parts.js";
import { hostsIn, measuring } from "../../../../test/run/scripted-sessions.js";
import { clusterOf } from "../../../../test/run/sketched-run.js";
import { fitGates, measureBefore } from "./fit-gates.js";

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

it("A lost cell and a pod that is gone are not tried again", async () => {
  const readings: CellReading[] = [
    { cell: cellNamed("a x"), observed: "lost", why: "" },
    { cell: cellNamed("a y"), observed: "not-measured", why: "", isGone: true },
  ];
  const measure = vi.fn(async () => readings);
  expect(await measureBefore(CELLS, measure, 3)).toEqual({ readings, notes: [] });
  expect(measure).toHaveBeenCalledOnce();
});

describe("Before a run on a cluster", () => {
  const lan = lanOf({ a: "10.0.0.1/24", b: "10.0.0.2/24" });
  const ready = readyWith([lan, lan], { clusters: [clusterOf(["a"], ["b"])] });
  const program = programWith({ hosts: [...lan.hosts.keys()], phases: runPhases({}) });

  it.each([
    [[], ["workloads"]],
    [["workloads"], []],
  ])("that skips %j, the operator is told of %j", async (skipped, expected) => {
    const fitted = need(await fitGates({ ready, program }, lan, hostsIn(lan), skipped));
    expect(fitted.notes.map(({ what }) => what)).toEqual(expected);
    expect(asNames(fitted.program.phases[0]?.expected)).toContain("b 10.0.0.1:6443");
  });

  it.each([
    [{}, 3],
    [{ fix: { keepsQuorum: false } }, 1],
  ])("with %j, a silent host is tried %i times", async (more, times) => {
    const measure = vi.fn(measuring({ "b 10.0.0.1:6443": "not-measured" }));
    await fitGates({ ready, program: { ...program, ...more } }, lan, hostsIn(lan, { measure }), []);
    expect(measure).toHaveBeenCalledTimes(times);
  });

  it("with a guarded phase, every host must be readable", async () => {
    const guarded = { ...program, phases: runPhases({ isGuarded: true }) };
    const hosts = hostsIn(lan, { sessionOf: async () => err({ why: "no answer" }) });
    expect(await fitGates({ ready, program: guarded }, lan, hosts, [])).toMatchObject({
      error: { kind: "unreadable" },
    });
  });
});
