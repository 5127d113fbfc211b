import { describe, expect, it } from "vitest";
import { findPlan } from "#plan/planner/index.js";
import { reprovePlan } from "#plan/safety/index.js";
import { chain } from "../../../test/builders/chain.js";
import { parsePlanFile } from "./read.js";
import { renderPlanFile } from "./render.js";
import type { PlanFile } from "./schema.js";
import { buildPlanFile } from "./write.js";

function planChain(size: number): PlanFile {
  const ends = { before: chain(size, "left"), after: chain(size, "right") };
  const outcome = findPlan({ ...ends, clusters: [], invariants: [], strategies: ["live"] });
  if (outcome.kind !== "proved") throw new Error(`expected a plan, found ${outcome.kind}`);
  return buildPlanFile(outcome, { ...ends, version: "0", fleet: null, from: "a", to: "b", assumptions: [] });
}

const plan = planChain(28);
const text = renderPlanFile(plan);

/** The text with one more line in the difference of its third phase. */
function withLine(line: object): string {
  const stored = JSON.parse(text);
  stored.phases[2].expected.push(line);
  return JSON.stringify(stored);
}

describe("The matrices of a plan file", () => {
  it("are all written out if the plan is small", () => {
    expect(renderPlanFile(planChain(9))).not.toContain("expectedIsDifference");
  });

  it("are stored as differences from the second phase of a long plan, and are read and proved in full", () => {
    const stored: PlanFile = JSON.parse(text);
    expect(stored.phases.map(({ expected }) => expected.length)).toEqual([1891, 1, ...new Array(26).fill(0)]);
    const read = parsePlanFile(text, "plan.json");
    if (!read.ok) throw new Error(read.error.message);
    expect(read.value.plan.phases.map(({ expected }) => expected.length)).toEqual(new Array(28).fill(1891));
    expect(renderPlanFile(read.value.plan)).toBe(text);
    expect(reprovePlan(read.value).kind).toBe("proved");
  });

  it("are refuted if a difference is untrue", () => {
    const read = parsePlanFile(
      withLine({ from: "r1", to: "192.0.2.10", during: ["lost"], after: ["lost"] }),
      "plan.json",
    );
    expect(read.ok && reprovePlan(read.value)).toMatchObject({
      kind: "refuted",
      problem:
        "Phase 3: the flow from `r1` to `192.0.2.10` is delivered, then delivered, but the plan expects lost, then lost.",
    });
  });

  it("are damaged if a difference names a new flow", () => {
    const read = parsePlanFile(
      withLine({ from: "r1", to: "192.0.2.77", during: ["lost"], after: ["lost"] }),
      "plan.json",
    );
    expect(read.ok ? "" : read.error.message).toBe(
      "The plan file is damaged: phase 3 refers to a flow that is missing from the previous phase.",
    );
  });
});
