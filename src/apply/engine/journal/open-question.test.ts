import { describe, expect, it } from "vitest";
import { begun, did, journal, RUN } from "../../../../test/builders/run-examples.js";
import { parseShort } from "../../../../test/rollout/short-journal.js";
import type { NewJournalEntry } from "./entry.js";
import { openPause, openQuestion } from "./open-question.js";

const ASKED: NewJournalEntry = {
  kind: "note",
  what: "asked-to-confirm",
  detail: "the confirmation of phase 1",
};
const GATE: NewJournalEntry = { kind: "gate", phase: 1, passed: true, what: [] };

describe("The question whether a phase is kept", () => {
  it("is pending from its entry on, while hosts are given more time", () => {
    const entries = journal(begun(), GATE, ASKED, ...did("extend", `${RUN}-p1`, "n1"));
    expect(openQuestion(entries)).toBe(3);
  });

  it.each<[string, readonly NewJournalEntry[]]>([
    ["before it is asked", [GATE]],
    ["behind its answer, when all is measured once more", [GATE, ASKED, GATE]],
    ["behind a decision", [ASKED, { kind: "decision", phase: 1, decision: "take-back", why: "w" }]],
    ["for another controller", [ASKED, { kind: "resume", by: "ops" }]],
    ["in a run that ended", [ASKED, { kind: "end", outcome: { kind: "done" } }]],
    ["where another thing was asked", [{ kind: "note", what: "asked", detail: "whether `n2` may be next" }]],
  ])("is not pending %s", (_, entries) => {
    expect(openQuestion(journal(begun(), ...entries))).toBeNull();
  });

  it("is a new question when it is asked again", () => {
    expect(openQuestion(journal(begun(), ASKED, GATE, ASKED))).toBe(4);
  });
});

describe("The question whether the next host may apply", () => {
  const PAUSE: NewJournalEntry = { kind: "note", what: "asked", detail: "whether `n2` may be next" };

  it("is pending while hosts are given more time, and only until the next action", () => {
    const asked = [begun(), PAUSE, ...did("extend", `${RUN}-p1`, "n1")];
    expect(openPause(journal(...asked))).toBe("whether `n2` may be next");
    expect(openPause(journal(...asked, ...did("switch", `${RUN}-p1`, "n2")))).toBeNull();
    expect(openPause(journal(begun()))).toBeNull();
  });
});

it.each([
  ["asked-if-ready-1", 2, null],
  ["asked-if-ready-1, ready-at-switch", null, null],
  ["asked-by-hand-back-1, pods-left", 2, null],
  ["asked-by-hand-there-1, by-hand-done-1", null, null],
  ["asked", null, "earlier"],
])("After `%s`, the open question is %j and the pause is %j", (past, question, pause) => {
  const entries = journal(begun(), ...parseShort(past));
  expect([openQuestion(entries), openPause(entries)]).toEqual([question, pause]);
});
