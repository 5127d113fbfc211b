import { expect, it } from "vitest";
import { announced, answered, begun, journal } from "../../../../test/run-examples.js";
import { type NewJournalEntry, renderEntry, verifyJournal } from "../index.js";

const VERBS = [
  "claim",
  "arm",
  "switch",
  "extend",
  "confirm",
  "revert",
  "release",
  "unclaim",
  "flush",
] as const;
const RESULTS = ["done", "refused", "failed", "unknown", "unreachable"] as const;

function expectReadBack(...given: readonly NewJournalEntry[]): void {
  const entries = journal(...given);
  expect(verifyJournal(entries.map(renderEntry).join(""))).toEqual({ ok: true, value: entries });
}

it.each(VERBS)("A journal with each result of `%s` can be read back", (verb) => {
  expectReadBack(
    begun(),
    ...RESULTS.flatMap((result) => [announced(verb, "r", "n1"), answered(verb, "r", ["n1", result])]),
  );
});

it.each([{ order: "one-by-one" }, { persist: "never" }, { drains: true }, { allPairs: true }] as const)(
  "A journal with the policy %j can be read back",
  (policy) => expectReadBack(begun(policy)),
);
