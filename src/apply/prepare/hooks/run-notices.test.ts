import { describe, expect, it } from "vitest";
import type { NewJournalEntry } from "#apply/engine/index.js";
import { begun, journal } from "../../../../test/builders/run-examples.js";
import { noticeOfEnd } from "./run-notices.js";

const RESUME: NewJournalEntry = { kind: "resume", by: "me" };
const ASKED: NewJournalEntry = {
  kind: "note",
  what: "take-all-back",
  detail: "Taken back as the operator asked",
};

describe("The end of a run", () => {
  it.each([
    ["done", "-Active", []],
    ["rolled-back", "-Active +Failed", []],
    ["left", "-Active +Unfinished", []],
    ["taken-over", "", []],
    ["done", "-Active -Failed -Unfinished", [RESUME]],
    ["rolled-back", "-Active -Failed -Unfinished", [RESUME, ASKED]],
  ] as const)("as %s fires and resolves %j", (outcome, expected, journal) => {
    const entries = () => journal.map((entry) => ({ ...entry, seq: 1, time: "", previous: "", hash: "" }));
    const { alerts } = noticeOfEnd(outcome, { run: "R1", fleet: "home", entries });
    const signed = alerts.map(({ labels, startMs, endMs }) =>
      labels["alertname"]?.replace("PointsmanRun", endMs > startMs ? "+" : "-"),
    );
    expect(signed.join(" ")).toBe(expected);
  });
});

it.each([
  ["done", "info", "Run R1 is done."],
  ["unknown", "critical", "Run R1 has stopped, and its outcome is unknown. See `pointsman status R1`."],
] as const)("After a requested rollback, the outcome `%s` is %s", (outcome, severity, line) => {
  expect(noticeOfEnd(outcome, { run: "R1", fleet: "home", entries: () => journal(ASKED) })).toMatchObject({
    severity,
    lines: [line],
  });
});

it("A run that was never resumed resolves only its own activity", () => {
  expect(
    noticeOfEnd("done", { run: "R1", fleet: "home", entries: () => journal(begun()) }).alerts,
  ).toHaveLength(1);
});
