import { describe, expect, it } from "vitest";
import { renderPlanText } from "#output/results/index.js";
import { findPlan } from "#plan/planner/index.js";
import { type Reproof, reprovePlan } from "#plan/safety/index.js";
import { buildSnapshot, type SnapshotSketch } from "../../../test/builders/fleet-builder.js";
import { runbookOf } from "../../../test/builders/plan-files.js";
import { viewOf } from "../../../test/builders/plan-view.js";
import { parsePlanFile } from "./read.js";
import { renderPlanFile } from "./render.js";
import type { PlanFile } from "./schema.js";
import { digestOf } from "./seal.js";
import { buildPlanFile } from "./write.js";

/** The gateway's address must be removed before it is added again with a different scope. */
function lan(address: string): SnapshotSketch {
  return {
    r: {
      links: {
        lan: { on: "lan", addresses: [address] },
        up: { on: "up", addresses: ["192.168.0.2/24"] },
      },
      routes: ["default via 192.168.0.1"],
      sysctls: { ip_forward: 1 },
    },
    isp: {
      links: { e0: { on: "up", addresses: ["192.168.0.1/24"] } },
      routes: ["10.0.0.0/24 via 192.168.0.2"],
    },
    a: { links: { e0: { on: "lan", addresses: ["10.0.0.2/24"] } }, routes: ["default via 10.0.0.1"] },
  };
}

function buildPlan(): PlanFile {
  const [before, after] = [buildSnapshot(lan("10.0.0.1/24 scope link")), buildSnapshot(lan("10.0.0.1/24"))];
  const outcome = findPlan({ before, after, clusters: [], invariants: [], strategies: ["live"] });
  if (outcome.kind !== "proved") throw new Error(`expected a plan, found ${outcome.kind}`);
  const from = { version: "0.0.0", fleet: null, from: "old", to: "new", before, after, assumptions: [] };
  return buildPlanFile(outcome, from);
}

function reprove(plan: PlanFile): Reproof {
  const json = JSON.parse(renderPlanFile(plan)) as object;
  const signed = JSON.stringify({ ...json, digest: digestOf(json) });
  const read = parsePlanFile(signed, "plan.json");
  if (!read.ok) throw new Error(read.error.message);
  return reprovePlan(read.value);
}

describe("A plan file with temporary settings", () => {
  const plan = buildPlan();

  it("marks the operations that add and remove them", () => {
    expect(plan.helpers).toEqual([
      { kind: "both-prefixes", host: "r", why: "`10.0.0.1/23` in addition to `/24`" },
    ]);
    const marks = plan.phases.map(({ steps }) =>
      steps.flatMap(({ operations }) => operations.map(({ helper }) => helper?.does ?? null)),
    );
    expect(marks).toEqual([["make", null, null], ["unmake"]]);
  });

  it("is proved again from its text", () => {
    expect(reprove(plan)).toMatchObject({ kind: "proved", phases: [{ states: "4" }, { states: "2" }] });
  });

  it("is refuted if it marks an operation of the change as part of a temporary setting", () => {
    const [first, ...rest] = plan.phases;
    if (first === undefined) throw new Error("expected a phase");
    const steps = first.steps.map((step) => ({
      ...step,
      operations: step.operations.map((each) => ({ ...each, helper: { place: 0, does: "unmake" } as const })),
    }));
    const forged = reprove({ ...plan, phases: [{ ...first, steps }, ...rest] });
    expect(forged).toMatchObject({
      kind: "refuted",
      problem: "Host `r`: the temporary setting `both-prefixes` is never added or never removed.",
    });
  });

  it("shows them in text and runbook", () => {
    const text = renderPlanText(viewOf(plan));
    expect(text).toContain("(1):\n  - r: 10.0.0.1/23");
    expect(text).toContain("    ip addr add 10.0.0.1/23 dev lan  # temporary");
    expect(runbookOf(plan)).toContain("ip addr del 10.0.0.1/23 dev lan  # removes a temporary setting");
  });
});
