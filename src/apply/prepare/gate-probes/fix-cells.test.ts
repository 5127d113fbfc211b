import { expect, it } from "vitest";
import { hostId } from "#model/index.js";
import { programWith } from "../../../../test/builders/run-examples.js";
import { asNames, cellNamed, lanOf, PLAN_FIX, readyWith, runPhases } from "../../../../test/run/run-parts.js";
import { probeFix } from "./fix-cells.js";

const LAN = lanOf({});
const CELLS = [
  cellNamed("a works", "any"),
  cellNamed("a broken"),
  cellNamed("a ends", "lost"),
  cellNamed("silent works"),
];
const PROGRAM = programWith({
  hosts: [hostId("a")],
  baseline: CELLS,
  phases: runPhases({}, { isGuarded: true }, {}),
});
const restores = [
  { from: "a", to: "broken" },
  { from: "a", to: "works" },
  { from: "silent", to: "broken" },
];
const PROBE = probeFix(readyWith([LAN], { fix: { ...PLAN_FIX, restores } }), PROGRAM);

it("Only a fix measures what is left of the network, from the hosts that answer", () => {
  expect(PROBE).toMatchObject({ baseline: CELLS.slice(0, 3), gates: ["start", "phase"] });
  expect(probeFix(readyWith([LAN]), PROGRAM)).toBeNull();
});

it.each([
  ["nothing at its start", 0, []],
  ["what worked, unless a proved phase ends it", 1, ["a works", "a port"]],
  ["all that worked after a guarded phase", 2, ["a works", "a ends", "a port"]],
  ["what it promises at its end", 3, ["a works", "a port", "a broken"]],
])("A fix expects %s", (_, phase, expected) => {
  const cells = [...CELLS, cellNamed("a port"), cellNamed("a open", "any")];
  expect(asNames(PROBE?.expect({ kind: "phase", phase, cells }, ({ to }) => to !== "broken"))).toEqual(
    expected,
  );
});
