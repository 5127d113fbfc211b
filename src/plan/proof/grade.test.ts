import { expect, it } from "vitest";
import { hostId } from "#model/index.js";
import type { FlowOutcome } from "#simulate/dataplane/index.js";
import { A_TO_B, vary } from "../../../test/builders/routed-variants.js";
import { buildGrade, gradeVerdict } from "./grade.js";

it.each<[string, Partial<FlowOutcome>, string]>([
  ["s", {}, "good"],
  ["s", { verdict: "delivered" }, "good"],
  ["r", {}, "bad"],
  ["self", {}, "bad"],
  ["self", { path: [] }, "good"],
  ["self", { isFiltered: true }, "good"],
  ["s", { isFiltered: true }, "bad"],
  ["s", { verdict: "loop" }, "bad"],
  ["s", { verdict: "unknown" }, "unknown"],
])("If the exit must be `%s`, a request over `r` to `s` with %j is %s", (exit, more, expected) => {
  const grade = buildGrade(vary("").world, A_TO_B, { exits: [exit === "self" ? exit : hostId(exit)] });
  expect(
    grade({
      verdict: "lost",
      path: [1, 2],
      back: [],
      questions: [],
      accepted: null,
      isFiltered: false,
      ...more,
    }),
  ).toBe(expected);
});

it.each([
  ["any", "good good good good good"],
  ["free", "good good good bad good"],
  ["delivered", "good bad bad bad unknown"],
  ["lost", "bad good good bad unknown"],
] as const)(
  "The requirement `%s` grades delivered, lost-reply, lost, loop and unknown as %s",
  (demand, grades) => {
    const verdicts = ["delivered", "lost-reply", "lost", "loop", "unknown"] as const;
    expect(verdicts.map((verdict) => gradeVerdict(verdict, demand)).join(" ")).toBe(grades);
  },
);
