import { describe, expect, it } from "vitest";
import {
  type ManualStepsQuestion,
  type RunControl,
  type RunOutcome,
  type RunPorts,
  type RunProgram,
  resumeRun,
  rollbackRun,
  runProgram,
} from "#apply/engine/index.js";
import { hostId } from "#model/index.js";
import type { Cell, CellReading } from "#model/probes/index.js";
import { buildProgram, Controller, type ControllerOptions, FakeFleet } from "./fake-fleet.js";

/** An address that hosts reach only once the operator has set up the router. */
const BEHIND = "10.0.99.1";

/** A router that answers for the address behind it once it is set up, and an operator who follows instructions. */
class Operator {
  isSetUp = false;
  readonly asked: ManualStepsQuestion[] = [];
  /** How often the operator reports the step done before it is. */
  slips = 0;
  isThere = true;

  readonly isDone = async (work: ManualStepsQuestion): Promise<boolean> => {
    this.asked.push(work);
    if (!this.isThere) return false;
    if (this.slips > 0) this.slips -= 1;
    else this.isSetUp = work.way === "there";
    return true;
  };

  measure(inner: RunPorts["measure"]): RunPorts["measure"] {
    return async (cells) => {
      const others = await inner(cells.filter(({ to }) => to !== BEHIND));
      const own = cells
        .filter(({ to }) => to === BEHIND)
        .map((cell): CellReading => ({ cell, observed: this.isSetUp ? "delivered" : "lost", why: "" }));
      return [...others, ...own];
    };
  }
}

/** The second phase of this program has manual steps, alone or alongside host changes. */
function programFor(given: { readonly isAlone: boolean }): RunProgram {
  const plain = buildProgram({ hosts: 2 });
  const cell = (expected: Cell["expected"]): Cell => ({ from: hostId("h1"), to: BEHIND, expected });
  const handwork = {
    hosts: [hostId("gw")],
    steps: ["On `gw`: add the route."],
    undo: ["On `gw`: remove the route."],
    expected: [...(plain.phases[0]?.expected ?? []), cell("delivered")],
  };
  const withCell = (cells: readonly Cell[], number: number): readonly Cell[] => [
    ...cells,
    cell(number === 2 ? "delivered" : "lost"),
  ];
  return {
    ...plain,
    baseline: withCell(plain.baseline, 0),
    phases: plain.phases.map((phase) => {
      const expected = withCell(phase.expected, phase.number);
      if (phase.number !== 2) return { ...phase, expected };
      return given.isAlone
        ? { ...phase, steps: [], expected: handwork.expected, handwork }
        : { ...phase, expected, handwork };
    }),
  };
}

type Story = (ports: RunPorts) => Promise<RunOutcome>;

function go(
  fleet: FakeFleet,
  operator: Operator,
  story: Story,
  options: ControllerOptions = {},
): Promise<RunOutcome | null> {
  const control: Partial<RunControl> = { isDone: operator.isDone, ...options.control };
  const controller = new Controller(fleet, { ...options, control });
  return controller.run((ports) => story({ ...ports, measure: operator.measure(ports.measure) }));
}

function isNew(fleet: FakeFleet, program: RunProgram, phase: number): boolean {
  return program.hosts.every((host) => fleet.isNew(host, phase));
}

describe.each([{ isAlone: true }, { isAlone: false }])("A manual step ($isAlone)", (shape) => {
  const program = programFor(shape);
  const begin: Story = (ports) => runProgram(program, ports);

  it("is waited for, measured, and the run goes on to its end", async () => {
    const [fleet, operator] = [new FakeFleet(program), new Operator()];
    expect(await go(fleet, operator, begin)).toEqual({ kind: "done" });
    expect(operator.asked).toEqual([
      { phase: 2, way: "there", steps: ["On `gw`: add the route."], differs: [] },
    ]);
    expect(isNew(fleet, program, 2)).toBe(!shape.isAlone);
  });

  it.each([true, false])(
    "is skipped both ways only if its signs show that it is done (%s)",
    async (isSetUp) => {
      const others = (cells: readonly Cell[]): readonly Cell[] => cells.filter(({ to }) => to !== BEHIND);
      const phases = program.phases.map(({ handwork, ...phase }) => ({
        ...phase,
        expected: others(phase.expected),
        ...(handwork && { handwork: { ...handwork, signs: handwork.expected.slice(-1) } }),
      }));
      const signed = { ...program, baseline: others(program.baseline), phases };
      const [fleet, operator] = [new FakeFleet(signed), new Operator()];
      operator.isSetUp = isSetUp;
      expect(await go(fleet, operator, (ports) => runProgram(signed, ports))).toEqual({ kind: "done" });
      const outcome = await go(fleet, operator, (ports) => rollbackRun(fleet.disk, ports));
      expect(outcome).toMatchObject({ kind: "rolled-back" });
      expect(operator.asked.map(({ way }) => way)).toEqual(isSetUp ? [] : ["there", "back"]);
    },
  );

  it("is requested again, with the measurements, if it was wrongly reported as done", async () => {
    const [fleet, operator] = [new FakeFleet(program), new Operator()];
    operator.slips = 1;
    expect(await go(fleet, operator, begin)).toEqual({ kind: "done" });
    expect(operator.asked.map(({ differs }) => differs)).toEqual([[], ["`h1` cannot reach `10.0.99.1`"]]);
  });

  it("never continues by itself: if it is not reported as done, earlier phases are rolled back", async () => {
    const [fleet, operator] = [new FakeFleet(program), new Operator()];
    operator.isThere = false;
    expect(await go(fleet, operator, begin)).toMatchObject({
      kind: "rolled-back",
      why: expect.stringContaining("phase 2 were not confirmed"),
    });
    expect(operator.asked).toHaveLength(1);
    expect(program.hosts.every((host) => fleet.isOld(host, 1))).toBe(true);
  });

  it("is undone by the operator when the run is rolled back, even days later", async () => {
    const [fleet, operator] = [new FakeFleet(program), new Operator()];
    await go(fleet, operator, begin);
    const outcome = await go(fleet, operator, (ports) => rollbackRun(fleet.disk, ports));
    expect(outcome).toMatchObject({ kind: "rolled-back" });
    expect(operator.asked.at(-1)).toMatchObject({ way: "back", steps: ["On `gw`: remove the route."] });
    expect(operator.isSetUp).toBe(false);
  });

  it("that is not undone is reported, with instructions", async () => {
    const [fleet, operator] = [new FakeFleet(program), new Operator()];
    await go(fleet, operator, begin);
    operator.isThere = false;
    expect(await go(fleet, operator, (ports) => rollbackRun(fleet.disk, ports))).toMatchObject({
      kind: "rollback-incomplete",
      why: expect.stringContaining("On `gw`: remove the route."),
      hosts: ["gw"],
    });
  });

  it("is requested once, wherever the controller dies after it", async () => {
    const whole = new FakeFleet(program);
    await go(whole, new Operator(), begin);
    const done = whole.disk.findIndex((entry) => entry.kind === "note" && entry.what === "by-hand-done-2");
    expect(done).toBeGreaterThan(0);
    for (let seq = done + 1; seq < whole.disk.length; seq++) {
      const [fleet, operator] = [new FakeFleet(program), new Operator()];
      expect(await go(fleet, operator, begin, { kill: { seq, when: "after" } })).toBeNull();
      const outcome = await go(fleet, operator, (ports) => resumeRun(fleet.disk, ports));
      expect(outcome, `killed at ${seq}`).toEqual({ kind: "done" });
      expect(operator.asked, `killed at ${seq}`).toHaveLength(1);
    }
  });
});
