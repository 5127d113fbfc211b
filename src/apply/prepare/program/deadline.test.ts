import { expect, it } from "vitest";
import type { RunPhase, RunPolicy } from "#apply/engine/index.js";
import { cellNamed, runPhases, runStep } from "../../../../test/run/run-parts.js";
import { deadlineBudget } from "./deadline.js";

const TIMING = { requestTimeoutMs: 1500, confirmMarginSeconds: 7, order: "lock-step" } as const;
const TWO = [runStep("a", ["lease-renew"]), runStep("b")];

it.each<[string, Partial<RunPhase>[], RunPolicy["order"], number[]]>([
  ["no phase", [], "lock-step", [0, 0]],
  ["three requests, the gate and the margin", [{}], "lock-step", [33, 153]],
  ["one turn even without hosts", [{}], "one-by-one", [33, 153]],
  ["one wait for hosts in lock-step", [{ steps: TWO }], "lock-step", [33, 213]],
  ["a request and a wait for each host of the slowest phase", [{}, { steps: TWO }], "one-by-one", [35, 275]],
  [
    "longer probes for many cells",
    [{ expected: Array(5000).fill(cellNamed("a b")) }],
    "lock-step",
    [33, 168],
  ],
])("The rollback timer has time for %s", (_, phases, order, [least, patient]) => {
  expect(deadlineBudget(runPhases(...phases), { ...TIMING, order })).toEqual({ least, patient });
});
