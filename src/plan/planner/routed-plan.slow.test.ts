import { describe, expect, it } from "vitest";
import { chain } from "../../../bench/fleets/chain.js";
import { fatTree } from "../../../bench/fleets/fat-tree.js";
import { timePlanAndBack } from "../../../bench/parts/plan.js";
import { type Row, rowOfRouters } from "../../../test/builders/row-of-routers.js";
import { findPlan } from "./find-plan.js";

const LIVE = { clusters: [], invariants: [], strategies: ["live"] } as const;

describe("the benchmarks of routed networks", () => {
  it("plan a chain at the first attempt, with one proof for each phase and no walk", () => {
    const counts = timePlanAndBack({ before: chain(16, "left"), after: chain(16, "right") });
    expect(counts).toMatchObject({
      result: "proved",
      phases: 16,
      attempts: 1,
      proofs: 17,
      walks: 0,
      backProblems: 0,
    });
  });

  it("plan a fat tree in one phase without a walk", () => {
    const after = fatTree(4, { coreOf: (_, pod) => (pod + 1) % 2 });
    const counts = timePlanAndBack({ before: fatTree(4), after });
    expect(counts).toMatchObject({ result: "proved", phases: 1, attempts: 1, walks: 0, backProblems: 0 });
  });
});

describe("findPlan, for a row of routers that reverse their default route", () => {
  it.each<readonly [string, Omit<Row, "size">]>([
    ["as the kernel has them", {}],
    ["with a narrow cable among them", { narrowCable: 5 }],
    ["that validate sources", { rpFilter: 2 }],
  ])("moves them from the far end, one in each phase: %s", (_, row) => {
    const outcome = findPlan({ ...LIVE, ...rowOfRouters({ ...row, size: 14 }) });
    if (outcome.kind !== "proved") throw new Error(`expected a plan, found ${outcome.kind}`);
    const order = outcome.phases.map(({ steps }) => steps.map(({ host }) => host).join());
    expect(order).toEqual(Array.from({ length: 14 }, (_, phase) => `r${14 - phase}`));
    expect([outcome.attempts, ...new Set(outcome.phases.map(({ effort }) => effort.walks))]).toEqual([1, 0]);
  });
});
