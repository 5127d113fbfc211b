import { describe, expect, it } from "vitest";
import { hostId } from "#model/index.js";
import { did, journal, programWith } from "../../../../test/builders/run-examples.js";
import { hashOf, renderEntry } from "./chain.js";
import type { NewJournalEntry } from "./entry.js";
import { type JournalProblem, verifyJournal } from "./verify.js";

const H1 = hostId("h1");

const PROGRAM = programWith({
  hosts: [H1],
  phases: [
    {
      number: 1,
      steps: [
        {
          host: H1,
          forward: [["ip", "link", "set", "e0", "up"]],
          revert: [["ip", "link", "set", "e0", "down"]],
          persist: [{ kind: "file", path: "/etc/x", before: null, text: "sha256:11" }],
        },
      ],
      gate: { consecutive: 3, settleSeconds: 5, timeoutSeconds: 30 },
      expected: [{ from: H1, to: "10.0.0.1", expected: "any" }],
    },
  ],
  movingAddresses: ["10.0.0.100"],
});

const ENTRIES: readonly NewJournalEntry[] = [
  { kind: "begin", program: PROGRAM, by: "ops" },
  ...did("claim", "run", H1),
  { kind: "gate", phase: 0, passed: true, what: [] },
  { kind: "note", what: "x", detail: "naïve ☂" },
  { kind: "decision", phase: 1, decision: "confirm", why: "" },
  { kind: "resume", by: "ops" },
  { kind: "end", outcome: { kind: "left", armed: [{ host: H1, secondsLeft: 3 }] } },
];

const LINES = linesOf(ENTRIES);

function linesOf(entries: readonly NewJournalEntry[]): readonly string[] {
  return journal(...entries).map(renderEntry);
}

function problemOf(lines: readonly string[]): JournalProblem {
  const verified = verifyJournal(lines.join(""));
  if (verified.ok) throw new Error("expected a refusal");
  return verified.error;
}

describe("A journal as it was written", () => {
  it("is read back, every kind of entry", () => {
    const verified = verifyJournal(LINES.join(""));
    expect(verified).toEqual({ ok: true, value: journal(...ENTRIES) });
  });
});

describe("A journal with a torn last line", () => {
  it("is distinguished from an altered one wherever it was torn, with the number of intact bytes", () => {
    const whole = LINES.slice(0, 5).join("");
    const last = LINES[5] ?? "";
    for (let length = 1; length < last.length; length++) {
      const problem = problemOf([whole, last.slice(0, length)]);
      expect(problem).toMatchObject({ kind: "torn", entry: 6, wholeBytes: Buffer.byteLength(whole) });
      expect(verifyJournal((whole + last).slice(0, whole.length)).ok).toBe(true);
    }
  });

  it("is refused with a message that says what to do", () => {
    expect(problemOf([LINES[0] ?? "", "{"])).toEqual({
      kind: "torn",
      entry: 2,
      problem:
        "Entry 2: the line is incomplete (1 byte, no newline). Pointsman was interrupted while writing it.",
      hint: "Nothing was started after the last complete entry. Run `pointsman resume --repair-journal` to remove entry 2 and continue.",
      wholeBytes: Buffer.byteLength(LINES[0] ?? ""),
    });
  });
});

describe("An altered journal is refused with the entry's number:", () => {
  const foreign = linesOf([{ kind: "begin", program: PROGRAM, by: "others" }, ...ENTRIES.slice(1)]);
  const without = (index: number): readonly string[] => LINES.filter((_, at) => at !== index);
  const swapped = [...LINES.slice(0, 2), LINES[3] ?? "", LINES[2] ?? "", ...LINES.slice(4)];
  const rewritten = (LINES[4] ?? "").replace('{"detail"', '{ "detail"');
  it.each<readonly [string, readonly string[], number, RegExp]>([
    ["empty", [], 1, /empty/],
    ["a value edited", [...LINES.slice(0, 5), (LINES[5] ?? "").replace("confirm", "take-back")], 6, /edited/],
    ["a note edited", [...LINES.slice(0, 4), (LINES[4] ?? "").replace("naïve", "naive")], 5, /edited/],
    [
      "a key added",
      [...LINES.slice(0, 4), (LINES[4] ?? "").replace('{"detail"', '{"aa":1,"detail"')],
      5,
      /formatting/,
    ],
    ["the same in other bytes", [...LINES.slice(0, 4), rewritten], 5, /rewritten/],
    ["a line missing", without(3), 4, /missing/],
    ["the first missing", without(0), 1, /missing/],
    ["two lines exchanged", swapped, 3, /out of order/],
    ["a line twice", [...LINES.slice(0, 3), LINES[2] ?? "", ...LINES.slice(3)], 4, /duplicate/],
    [
      "a line of another run",
      [...LINES.slice(0, 3), foreign[3] ?? "", ...LINES.slice(4)],
      4,
      /another journal/,
    ],
    ["begun in the middle", linesOf(ENTRIES.slice(1)), 1, /start of a run/],
    ["begun twice", linesOf([...ENTRIES.slice(0, 2), ...ENTRIES.slice(0, 1)]), 3, /middle/],
    ["no JSON", [...LINES.slice(0, 2), "hello\n"], 3, /JSON/],
    ["an empty line", [...LINES.slice(0, 2), "\n"], 3, /JSON/],
    ["an unknown entry", [...LINES.slice(0, 2), '{"kind":"party"}\n'], 3, /invalid journal entry/],
  ])("%s", (_, lines, entry, words) => {
    const problem = problemOf(lines);
    expect(problem.problem).toMatch(words);
    expect(problem).toMatchObject({ kind: "altered", entry });
    expect(problem.problem.startsWith(`Entry ${entry}: `)).toBe(true);
  });

  it("any one character of it changed", () => {
    const text = LINES.join("");
    for (let at = 0; at < text.length; at += 7) {
      const changed = text.slice(0, at) + (text[at] === "0" ? "1" : "0") + text.slice(at + 1);
      expect(verifyJournal(changed).ok, `character ${at}`).toBe(false);
    }
  });
});

describe.each([{ later: true }, { kind: "later" }])("A journal entry with %j", (more) => {
  const entry = { ...JSON.parse(LINES[0] ?? ""), ...more };

  it("asks for an upgrade only if it matches its hash", () => {
    expect(problemOf([renderEntry({ ...entry, hash: hashOf(entry) })]).hint).toMatch(/^Upgrade/);
    expect(problemOf([renderEntry(entry)]).hint).toContain("cannot trust");
  });
});

it("A line that is twice in a journal names its first place", () => {
  expect(problemOf([...LINES.slice(0, 3), LINES[1] ?? ""]).problem).toBe(
    "Entry 4: the line is a duplicate of entry 2.",
  );
});

it("A number without a canonical form is damage, not a newer format", () => {
  expect(problemOf(['{"seq":1e999}\n']).hint).toContain("cannot trust");
});

it("An entry of a newer release is named by its number", () => {
  expect(problemOf([LINES[0] ?? "", `{"hash":"${hashOf({})}"}\n`])).toMatchObject({
    entry: 2,
    hint: expect.stringMatching(/^Upgrade/),
  });
});
