import { expect, it } from "vitest";
import { announced, answered, begun, journal } from "../../../../test/builders/run-examples.js";
import { cell, gate, step } from "../../../../test/rollout/scene-parts.js";
import { parseShort } from "../../../../test/rollout/short-journal.js";
import { type NewJournalEntry, renderEntry, verifyJournal } from "../index.js";
import type { PersistItem } from "../terms/run-program.js";
import type { NoteData } from "./note-fields.js";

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

import { programWith } from "../../../../test/builders/run-examples.js";

it.each(["live", "rolling-stop", "full-stop"] as const)(
  "A `%s` run with every flag and choice can be read back",
  (strategy) => {
    const persist: PersistItem[] = [
      { kind: "file-delete", path: "/a", before: "ab", isEarly: true },
      ...(["ifupdown2", "netplan", "networkd", "networkmanager", "uci"] as const).map(
        (platform) => ({ kind: "check", platform }) as const,
      ),
    ];
    const program = programWith({
      strategy,
      baseline: [cell("a"), cell("b", "lost"), cell("c", "any")],
      phases: [
        {
          number: 1,
          steps: [step("h1", { persist, isWaiting: true })],
          gate: gate(1),
          expected: [],
          isTrial: true,
          isGuarded: true,
        },
      ],
      quorums: (["corosync", "ceph"] as const).map((kind) => ({
        kind,
        hosts: [],
        votes: 1,
        down: [],
        leaves: [],
        gains: [],
      })),
    });
    expectReadBack({ kind: "begin", program, by: "" });
  },
);

it("Both decisions, and the data of notes, can be read back", () => {
  const all: NoteData[] = [
    ...(["before", "after"] as const).map((side): NoteData => ({ kind: "restarted-again", hosts: [], side })),
    ...(["start", "before", "after"] as const).map(
      (at): NoteData => ({ kind: "pods-seen", node: "n", at, uids: [] }),
    ),
    ...(["pod-renewed", "cilium-renewed"] as const).map((kind) => ({
      kind,
      owner: "o",
      node: "n",
      for: "back",
    })),
  ];
  expectReadBack(
    begun({ onFailure: "keep-confirmed" }),
    ...parseShort("decision 1 confirm, decision 1 take-back"),
    ...all.map((data) => ({ kind: "note", what: "", detail: "", data }) as const),
  );
});
