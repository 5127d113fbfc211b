import { describe, expect, it } from "vitest";
import { withoutCaches } from "#model/index.js";
import type { PlanOutcome } from "#plan/planner/index.js";
import { findForeignAdvice } from "../builders/foreign-advice.js";
import { findBadState, hasAnySafeOrder } from "./brute.js";
import { foundOf, planScenario, resultOf, textOf } from "./planned.js";
import { readScenario, readStory, scenarioNames } from "./scenario.js";

/** The number of states per phase that are checked individually; all if there are fewer. */
const STATES = Number(process.env["POINTSMAN_SCENARIO_STATES"] ?? 64);
/** Changes with at most this many states are searched for any safe order. */
const MOST_STATES = Number(process.env["POINTSMAN_SCENARIO_ORDERS"] ?? 300);

describe.each(scenarioNames())("scenario %s", (name) => {
  const scenario = readScenario(name);
  const { result, onlyWayOf } = scenario.expect;
  let known: PlanOutcome | null = null;
  /** Planned lazily, so that a planning failure fails a test. */
  const outcome = (): PlanOutcome => {
    known ??= planScenario(scenario);
    return known;
  };

  it("is described in its README", () => {
    const [title, , story = ""] = readStory(name).split("\n");
    expect(title).toMatch(/^# \w/);
    expect(story.length, "a paragraph behind the title").toBeGreaterThan(40);
  });

  it("is planned as its file expects", () => {
    expect(foundOf(scenario, outcome())).toEqual(scenario.expect);
  });

  it("gets the same plan without caches", () => {
    const uncached = withoutCaches(() => resultOf(scenario, planScenario(scenario)));
    expect(uncached).toEqual(resultOf(scenario, outcome()));
  });

  if (onlyWayOf !== undefined) {
    it(`is not proved without the temporary setting ${onlyWayOf}`, () => {
      expect(planScenario(scenario, onlyWayOf).kind).not.toBe("proved");
    });
  }

  if (result === "proved") {
    it("has no state in its phases that brute force calls bad", () => {
      const found = outcome();
      expect(found.kind === "proved" ? findBadState(scenario, found, STATES) : found.kind).toBeNull();
    });
  }

  if (result === "proved" && scenario.clusters.length > 0) {
    it("has a text that speaks only of its own software, and leaves to `apply` what that does", () => {
      expect(findForeignAdvice(textOf(scenario, outcome()), ["k3s", "flannel"])).toEqual([]);
    });
  }

  if (result === "impossible") {
    it("has no order of its operations that brute force calls safe", () => {
      const found = outcome();
      if (found.kind !== "impossible") throw new Error(`expected \`impossible\`, found \`${found.kind}\``);
      const states = found.change.changes.reduce((product, { stages }) => product * stages.length, 1);
      if (states <= MOST_STATES) expect(hasAnySafeOrder(scenario, found.change)).toBe(false);
      else expect(found.tried.at(-1)?.witnesses).not.toEqual([]);
    });
  }
});
