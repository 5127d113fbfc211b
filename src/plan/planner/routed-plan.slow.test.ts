import { describe, expect, it } from "vitest";
import type { Snapshot } from "#model/index.js";
import { chain } from "../../../test/builders/chain.js";
import { fatTree } from "../../../test/builders/fat-tree.js";
import { type Row, rowOfRouters } from "../../../test/builders/row-of-routers.js";
import { findPlan } from "./find-plan.js";
import { evaluateRollback, rateMeasured } from "./index.js";

const LIVE = { clusters: [], invariants: [], strategies: ["live"] } as const;

function planAndCount(ends: Readonly<Record<"before" | "after", Snapshot>>) {
  let proofs = 0;
  const observe = (): void => {
    proofs += 1;
  };
  const outcome = findPlan({ ...LIVE, ...ends, observe });
  if (outcome.kind !== "proved") throw new Error(`expected a plan, found ${outcome.kind}`);
  const { change, phases, strategy, attempts } = outcome;
  const rated = rateMeasured({ ...change, clusters: [], invariants: [] });
  const problems = evaluateRollback({ ...change, clusters: [], operator: null, phases, strategy, rated });
  const walks = phases.reduce((sum, { effort }) => sum + effort.walks, 0);
  return { phases: phases.length, attempts, proofs, walks, backProblems: problems.length };
}

describe("findPlan, for routed networks", () => {
  it("plans a chain at the first attempt, with one proof for each phase and no walk", () => {
    const counts = planAndCount({ before: chain(16, "left"), after: chain(16, "right") });
    expect(counts).toMatchObject({
      phases: 16,
      attempts: 1,
      proofs: 17,
      walks: 0,
      backProblems: 0,
    });
  });

  it("plans a fat tree in one phase without a walk", () => {
    const after = fatTree(4, { coreOf: (_, pod) => (pod + 1) % 2 });
    const counts = planAndCount({ before: fatTree(4), after });
    expect(counts).toMatchObject({ phases: 1, attempts: 1, walks: 0, backProblems: 0 });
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
