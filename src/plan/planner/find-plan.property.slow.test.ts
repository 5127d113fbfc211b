import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import type { StagedHost } from "#model/index.js";
import { allowedStages } from "#plan/search/index.js";
import {
  allStates,
  buildEvaluator,
  type Evaluator,
  hasSafeOrder,
} from "../../../test/builders/brute-force.js";
import { runs } from "../../../test/builders/property-runs.js";
import { type RandomChange, randomChange, ringChange } from "../../../test/builders/random-change.js";
import { stageHosts } from "./change-to-rate.js";
import { findPlan } from "./find-plan.js";
import { findOutsideAddresses } from "./outside-addresses.js";
import type { PlanOutcome } from "./plan-outcome.js";

const RUNS = runs(150);

function planLive(change: RandomChange): PlanOutcome {
  return findPlan({ ...change, clusters: [], invariants: [], strategies: ["live"] });
}

function evaluatorOf({ before: { segments } }: RandomChange, staged: readonly StagedHost[]): Evaluator {
  return buildEvaluator({ staged, segments, outside: findOutsideAddresses(staged) });
}

describe("findPlan against brute force over all states", () => {
  it("proves phases in which every state keeps all flows that work before and after, with no loops", async () => {
    let proved = 0;
    await fc.assert(
      fc.property(fc.oneof(randomChange(5), ringChange(5)), (change) => {
        const outcome = planLive(change);
        if (outcome.kind !== "proved") return;
        proved += 1;
        const evaluator = evaluatorOf(change, stageHosts(change.before, outcome.change.changes));
        const problem = { hosts: [...change.before.hosts.values()], changes: outcome.change.changes };
        for (const index of outcome.phases.keys()) {
          for (const state of allStates(allowedStages(problem, outcome.phases, index))) {
            expect(evaluator(state)).toBeNull();
          }
        }
      }),
      { numRuns: RUNS },
    );
    expect(proved).toBeGreaterThan(RUNS / 10);
  });

  it("finds a plan if and only if some order of single operations is safe", async () => {
    const seen = { proved: 0, severalPhases: 0 };
    await fc.assert(
      fc.property(fc.oneof(randomChange(3), ringChange(5)), (change) => {
        const outcome = planLive(change);
        if (outcome.kind !== "proved" && outcome.kind !== "impossible") return;
        const { changes } = outcome.change;
        fc.pre(changes.reduce((product, { stages }) => product * stages.length, 1) <= 512);
        const staged = stageHosts(change.before, changes);
        const isPossible = hasSafeOrder(staged, evaluatorOf(change, staged));
        expect(outcome.kind).toBe(isPossible ? "proved" : "impossible");
        if (outcome.kind !== "proved") return;
        seen.proved += 1;
        if (outcome.phases.length > 1) seen.severalPhases += 1;
      }),
      { numRuns: RUNS },
    );
    expect(seen.proved).toBeGreaterThan(0);
    expect(seen.severalPhases).toBeGreaterThan(0);
  });
});
