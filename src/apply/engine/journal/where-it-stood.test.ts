import { describe, expect, it } from "vitest";
import { hostId } from "#model/index.js";
import { announced, answered, journal, programWith } from "../../../../test/builders/run-examples.js";
import { scenes } from "../../../../test/rollout/scene.js";
import { parseShort } from "../../../../test/rollout/short-journal.js";
import { contradiction } from "../compare-with-hosts.js";
import { standingOf } from "../rounds/context.js";
import type { HostRecord, HostStatus } from "../terms/host-record.js";
import type { HostSubcommand, NewJournalEntry } from "./entry.js";
import {
  claimedHosts,
  confirmedHosts,
  controllersIn,
  holders,
  isRollbackAsked,
  type Said,
  type Standing,
  whereItStood,
} from "./where-it-stood.js";

const H1 = hostId("h1");
const H2 = hostId("h2");

const begin: NewJournalEntry = { kind: "begin", program: programWith({ hosts: [H1, H2] }), by: "" };

/** Intent and result; `sent`: the intent alone. */
function said(
  subcommand: HostSubcommand,
  record: string,
  results: Readonly<Record<string, Said>>,
): readonly NewJournalEntry[] {
  const ended = Object.entries(results).flatMap(([host, result]) =>
    result === "sent" ? [] : [[host, result] as const],
  );
  const intent = announced(subcommand, record, ...Object.keys(results));
  return ended.length === 0 ? [intent] : [intent, answered(subcommand, record, ...ended)];
}

function decision(phase: number, what: "confirm" | "take-back"): NewJournalEntry {
  return { kind: "decision", phase, decision: what, why: "because" };
}

function standing(...entries: readonly (NewJournalEntry | readonly NewJournalEntry[])[]): Standing {
  const stood = whereItStood(journal(...entries.flat()));
  if (stood === null) throw new Error("no beginning");
  return stood;
}

describe("The state of a run", () => {
  it("is null without a beginning", () => {
    expect(whereItStood([])).toBeNull();
  });

  it.each<readonly [string, Standing, "confirm" | "take-back" | null]>([
    ["armed: undecided", standing(begin, said("arm", "run-p1", { h1: "done" })), null],
    [
      "decided: so it is",
      standing(begin, said("arm", "run-p1", { h1: "done" }), decision(1, "confirm")),
      "confirm",
    ],
    [
      "decided twice: the last one counts",
      standing(
        begin,
        said("arm", "run-p1", { h1: "done" }),
        decision(1, "confirm"),
        decision(1, "take-back"),
      ),
      "take-back",
    ],
    [
      "armed anew after a take-back: undecided",
      standing(
        begin,
        said("arm", "run-p1", { h1: "done" }),
        decision(1, "take-back"),
        said("arm", "run-p1-r1", { h1: "sent" }),
      ),
      null,
    ],
    [
      "armed anew under a decision to confirm: still decided",
      standing(
        begin,
        said("arm", "run-p1", { h1: "done" }),
        decision(1, "confirm"),
        said("arm", "run-p1-r1", { h1: "sent" }),
      ),
      "confirm",
    ],
  ])("%s", (_, stood, expected) => {
    expect(stood.phases.get(1)?.decision).toBe(expected);
  });

  it("applies a decision only to records armed before it", () => {
    const stood = standing(
      begin,
      said("arm", "run-p1", { h1: "done" }),
      decision(1, "confirm"),
      said("arm", "run-p1-r1", { h1: "done" }),
    );
    expect(stood.records.map(({ id, isCovered }) => [id, isCovered])).toEqual([
      ["run-p1", true],
      ["run-p1-r1", false],
    ]);
  });

  it.each<readonly [Said, boolean]>([
    ["sent", true],
    ["done", true],
    ["unknown", true],
    ["failed", true],
    ["refused", false],
    ["unreachable", false],
  ])("after an arming that was `%s` a host may hold the record: %s", (result, mayHold) => {
    const [record] = standing(begin, said("arm", "run-p1", { h1: result })).records;
    expect(record === undefined ? [] : holders(record)).toEqual(mayHold ? ["h1"] : []);
  });

  it("lists confirmed hosts, except those rolled back later", () => {
    const stood = standing(
      begin,
      said("arm", "run-p1", { h1: "done", h2: "done" }),
      said("confirm", "run-p1", { h1: "done", h2: "done" }),
      said("revert", "run-p1", { h2: "done" }),
    );
    expect([...confirmedHosts(stood, 1)]).toEqual(["h1"]);
  });

  it("remembers a failed gate until it is decided", () => {
    const gate: NewJournalEntry = { kind: "gate", phase: 1, passed: false, what: ["h1 to h2"] };
    const stood = standing(begin, said("arm", "run-p1", { h1: "done" }), gate);
    expect(stood.phases.get(1)).toMatchObject({ hasFailedGate: true, why: "h1 to h2" });
  });

  it("has the claims that were not released", () => {
    const stood = standing(
      begin,
      said("claim", "run", { h1: "done" }),
      said("claim", "run", { h2: "unknown" }),
      said("unclaim", "run", { h1: "done" }),
    );
    expect(claimedHosts(stood)).toEqual(["h2"]);
  });

  it("has ended if only an inspection follows its end", () => {
    const end: NewJournalEntry = { kind: "end", outcome: { kind: "done" } };
    const resume: NewJournalEntry = { kind: "resume", by: "" };
    expect(standing(begin, end, resume).ended).toEqual({ kind: "done" });
    expect(standing(begin, end, resume, decision(1, "take-back")).ended).toBeNull();
  });
});

function status(claim: string | null, ...records: readonly Partial<HostRecord>[]): HostStatus {
  return {
    bootId: "b",
    uptimeSeconds: 1,
    claim,
    records: records.map((record) => ({
      id: "run-p1",
      state: "armed",
      hasRebooted: false,
      secondsLeft: null,
      persisted: "no",
      note: "",
      ...record,
    })),
  };
}

describe("A host contradicts the journal", () => {
  const claimed = said("claim", "run", { h1: "done" });
  const armed = said("arm", "run-p1", { h1: "done" });

  it.each<readonly [string, Standing, HostStatus, RegExp | null]>([
    ["not when it says what the journal says", standing(begin, claimed, armed), status("run", {}), null],
    [
      "not when an intent did not arrive",
      standing(begin, claimed, said("arm", "run-p1", { h1: "sent" })),
      status("run"),
      null,
    ],
    ["not by a record of another run", standing(begin, claimed), status("run", { id: "old-p1" }), null],
    [
      "not when its dead-man has fired",
      standing(begin, claimed, armed),
      status("run", { state: "reverted" }),
      null,
    ],
    [
      "by a record that was never announced",
      standing(begin, claimed),
      status("run", {}),
      /not in the journal/,
    ],
    [
      "by a confirm that was never announced",
      standing(begin, claimed, armed),
      status("run", { state: "confirmed" }),
      /has confirmed/,
    ],
    ["by a record that is gone", standing(begin, claimed, armed), status("run"), /no record/],
    ["by a claim that is gone", standing(begin, claimed), status(null), /not locked/],
    ["by a claim of another run", standing(begin, claimed), status("other"), /`other`/],
    [
      "by a claim that was never announced",
      standing(begin),
      status("run"),
      /locked by this run, but the journal/,
    ],
  ])("%s", (_, stood, now, expected) => {
    const problem = contradiction(stood, H1, now);
    if (expected === null) expect(problem).toBeNull();
    else expect(problem).toMatch(expected);
  });
});

const phaseOne = (decision: string | null, why = "", hasFailedGate = false) => ({
  result: [{ number: 1, decision, why, hasFailedGate }],
});

scenes(
  "In the journal, a phase",
  (run) => [...standingOf(run).phases.values()],
  {},
  {
    "does not begin by services, gates or cleaning up": [
      { past: "arm services, gate 1 failed, revert p1, by-hand-undone-1" },
      { result: [] },
    ],
    "begins with its manual steps": [{ past: "by-hand-done-1" }, phaseOne(null)],
    "remembers a failed gate": [
      { past: "arm p1, gate 1 failed, by-hand-done-1" },
      phaseOne(null, "earlier", true),
    ],
    "takes no reason from a passed gate": [{ past: "arm p1, gate 1 passed" }, phaseOne(null)],
    "is settled by a decision": [
      { past: "arm p1, gate 1 failed, decision 1 take-back" },
      phaseOne("take-back", "earlier"),
    ],
    "stays confirmed when hosts are armed again": [
      { past: "decision 1 confirm, arm p1-r1" },
      phaseOne("confirm"),
    ],
    "begins again after a rollback": [{ past: "decision 1 take-back, arm p1-r1" }, phaseOne(null)],
  },
);

scenes(
  "A decision",
  (run) => standingOf(run).records.map(({ isCovered }) => isCovered),
  {},
  {
    "covers the earlier records of its phase, if it confirms": [
      { past: "arm p1, arm p2, decision 2 take-back, decision 1 confirm, arm p1-r1" },
      { result: [true, false, false] },
    ],
  },
);

scenes(
  "A host may hold a claim and a record",
  (run) => [claimedHosts(standingOf(run)), ...standingOf(run).records.map(holders)].map(String),
  {},
  {
    "unless it certainly did not take them": [
      {
        past: ["claim", "arm p1"]
          .map((verb) => `${verb} a b:unknown c:failed d:refused e:unreachable`)
          .join(", "),
      },
      { result: ["a,b,c", "a,b,c"] },
    ],
    "until it has certainly given them up": [
      { past: "claim, arm p1, revert p1 h1 h2:unknown h3:failed, unclaim h1 h2:unknown" },
      { result: ["h2", "h2"] },
    ],
    "again after a new claim": [{ past: "claim, unclaim, claim h1" }, { result: ["h1"] }],
  },
);

const ENDED = [
  { kind: "end", outcome: { kind: "done" } },
  { kind: "resume", by: "", controller: "c5" },
] as const;

scenes(
  "The end of a run",
  (run) => [standingOf(run).ended, ...controllersIn(run.ports.journal.entries())],
  {},
  {
    "outlasts the start of another controller": [
      { entries: ENDED },
      { result: [{ kind: "done" }, "c0", "c5"] },
    ],
    "does not outlast its work": [
      { entries: [...ENDED, ...parseShort("claim")] },
      { result: [null, "c0", "c5"] },
    ],
  },
);

scenes(
  "A rollback",
  ({ ports }) => isRollbackAsked(ports.journal.entries()),
  {},
  {
    "is a requested one if its last note says so": [
      {
        past: "take-all-back",
        entries: [{ kind: "note", what: "", detail: "", data: { kind: "take-all-back", isAsked: true } }],
      },
      { result: true },
    ],
  },
);

scenes(
  "A record of another run",
  (run) => standingOf(run).records,
  {},
  {
    "does not become this run's by its release": [
      { entries: [announced("release", "x-p1", "h1")] },
      { result: [] },
    ],
  },
);
