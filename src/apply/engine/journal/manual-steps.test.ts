import { expect, it } from "vitest";
import { journal } from "../../../../test/builders/run-examples.js";
import { parseShort } from "../../../../test/rollout/short-journal.js";
import { asksIfReady, isManualStepsDone, readCue, readQuestion } from "./manual-steps.js";

it.each(["there", "back"])(
  "The question and the cue for the way %s are read from entries and events",
  (way) => {
    expect(readQuestion({ what: `asked-by-hand-${way}-12` })).toEqual({ way, phase: 12 });
    expect(readCue({ entry: { what: `at-switch-${way}-3` } })).toEqual({ way, phase: 3 });
  },
);

it.each([null, "asked-if-ready-1", {}, { what: 1 }, { what: "asked" }])("%j asks nothing", (value) => {
  expect([readQuestion(value), readCue(value), asksIfReady(value)]).toEqual([null, null, false]);
});

it("The last answer for each phase says whether its manual steps are done", () => {
  const entries = journal(...parseShort("by-hand-done-1, by-hand-done-2, by-hand-undone-2, claim"));
  expect([1, 2, 3].map((phase) => isManualStepsDone(entries, phase))).toEqual([true, false, false]);
});
