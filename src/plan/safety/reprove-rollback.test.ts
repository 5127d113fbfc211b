import { describe, expect, it } from "vitest";
import { parsePlanFile, renderPlanFile } from "#plan/file/index.js";
import { planBetween } from "../../../test/builders/proved-plan.js";
import { readScenario } from "../../../test/scenarios/scenario.js";
import { reproveRollback } from "./reprove-rollback.js";

/** The unproved parts of the rollback of a scenario's plan. */
function problemsOf(name: string): readonly string[] {
  const { before, after } = readScenario(name);
  const file = planBetween(before, after);
  if (file === null) throw new Error(`expected a plan for ${name}`);
  const read = parsePlanFile(renderPlanFile(file), "plan.json");
  if (!read.ok) throw new Error(read.error.message);
  return reproveRollback(read.value);
}

describe("The rollback of a plan file", () => {
  it.each(["renumbered-router-is-named-by-routes-of-others", "ring-of-three-turns-its-default-round"])(
    "is proved in all states if nothing that hosts learnt during the change misleads them: %s",
    (name) => {
      expect(problemsOf(name)).toEqual([]);
    },
  );

  it("is not proved if an address must be removed briefly because it was the second in its network", () => {
    expect(problemsOf("gateway-gets-another-address-on-the-same-router")).toEqual([
      expect.stringMatching(/phase 3 may briefly.*`a` to `192.168.0.1`/),
    ]);
  });

  it("is not proved if hosts cache an address for the host that gives it back, until they flush their caches", () => {
    expect(problemsOf("address-moves-to-another-host")).toEqual([
      expect.stringMatching(/phase 1 .*flushed their caches.*`h` to `10.0.0.100`/),
    ]);
  });
});
