import { expect } from "vitest";
import { type Scene, scenes } from "../../../test/rollout/scene.js";
import {
  batch,
  CLAIMED,
  confirmed,
  DOWN,
  exit,
  FAILED,
  H2,
  LOST,
  REFUSED,
  record,
  status,
} from "../../../test/rollout/scene-parts.js";
import { noRun } from "./resume.js";
import { rollbackRun } from "./rollback.js";
import type { RunOutcome } from "./terms/outcome.js";
import { messages } from "./wording/messages.js";

const ended = (outcome: RunOutcome): Scene => ({ entries: [{ kind: "end", outcome }] });
const result = { kind: "rolled-back", why: messages.rollbackAsked() };
const REFUSAL = { kind: "refused", why: "w", hint: "" } as const;
const LOCKED = { kind: "locked", by: "other" } as const;
const UNDONE = { kind: "rolled-back", why: "w" } as const;
const EDITED = exit(3, "reason edited\nwhy edited\n");
const GONE = { "h2 status": [status()], recall: [REFUSED] };
const NOT_RECALLED = {
  kind: "refused",
  why: "`h2` cannot roll back the finished change `r-p1`: no.",
  hint: messages.notRecalledHint(),
};
const REST = "take-all-back, decision 1 take-back, revert p1, flush, matrix-after-take-back, release p1";

scenes(
  "A requested rollback",
  ({ ports }) => rollbackRun([...ports.journal.entries()], ports),
  { past: `claim, ${confirmed(1)}, unclaim`, ...ended({ kind: "done" }) },
  {
    "claims the hosts from any controller": [
      {},
      {
        result,
        journal: `resume, claim h1, claim h2, ${REST}, unclaim, end rolled-back`,
        data: [{ kind: "take-all-back", isAsked: true }],
        requests: expect.stringContaining("h1 claim r@c1 any"),
      },
    ],
    "keeps its reason after an abort": [{ wish: "abort" }, { result }],
    "needs a run": [
      { ports: { journal: { entries: () => [], append: async () => {} } } },
      { result: noRun() },
    ],
    "leaves a refused run alone": [
      { past: "", ...ended(REFUSAL) },
      { result: REFUSAL, journal: "" },
    ],
    "leaves a locked run alone": [
      { past: "", ...ended(LOCKED) },
      { result: LOCKED, journal: "" },
    ],
    "is not repeated": [ended(UNDONE), { result: UNDONE, journal: "" }],
    "undoes a refused run that had begun": [ended(REFUSAL), { result }],
    "frees the hosts of a run that had not": [
      { past: "claim", entries: [] },
      {
        result: {
          kind: "refused",
          why: messages.nothingToRollBack(),
          hint: messages.nothingToRollBackHint(),
        },
        journal: "resume, take-all-back, unclaim, end refused",
      },
    ],
    "leaves the run as it was if a host is locked": [
      { answers: { "h2 claim": [CLAIMED] } },
      { result: LOCKED, journal: "resume, claim h1, claim h2:refused, unclaim h1, attempt, end done" },
    ],
    "does not begin if a record cannot be recalled": [
      { answers: GONE },
      { result: NOT_RECALLED, journal: "resume, claim h1, claim h2, unclaim, attempt, end done" },
    ],
    "checks that for kept phases too": [
      { answers: GONE, ...ended({ kind: "kept", phases: 1, why: "" }) },
      { result: NOT_RECALLED },
    ],
    "does not check it in an interrupted run": [{ answers: GONE, entries: [] }, { result }],
    "does not check a host that kept nothing": [
      { answers: GONE, past: `${confirmed(1)}, revert p1 h2` },
      { result },
    ],
    "names an edited file": [
      { answers: { "h2 recall": [EDITED] } },
      { result: { kind: "refused", why: "On `h2`, edited.", hint: messages.editedHint("r") } },
    ],
    "names a later run that is in the way, rather than the files that it has written": [
      { answers: { "h1 recall": [EDITED], "h2 recall": [exit(3, "reason later s\nwhy later\n")] } },
      {
        result: {
          kind: "refused",
          why: messages.laterRuns(["s"], ["h2"]),
          hint: messages.laterRunsHint(["s"], "r"),
        },
      },
    ],
    "names the runs that block the later ones too": [
      {
        answers: { "h2 recall": [exit(3, "reason later s\n")] },
        ports: { chainRuns: (named) => [...named, "t"] },
      },
      {
        result: {
          kind: "refused",
          why: messages.laterRuns(["s"], ["h2"]),
          hint: expect.stringContaining("in this order: t, s, r."),
        },
      },
    ],
    "names the later runs of all hosts, newest first": [
      {
        answers: {
          "h1 recall": [exit(3, "reason later u s\n")],
          "h2 recall": [exit(3, "reason later t s\n")],
        },
      },
      {
        result: {
          kind: "refused",
          why: "3 later runs have changed the same settings or files on `h1`, `h2`.",
          hint: expect.stringContaining("in this order: u, t, s, r."),
        },
      },
    ],
    "recalls all records of a host before it begins, newest first": [
      {
        phases: [{}, {}],
        past: `claim, ${confirmed(1)}, ${confirmed(2)}, unclaim`,
        answers: { "h2 recall p1": [EDITED] },
      },
      {
        result: expect.objectContaining({ kind: "refused" }),
        requests: expect.stringMatching(/^(?!.*revert).*h2 recall p2.*h2 recall p1/),
      },
    ],
    "first reverts its records that the journal lacks, newest first": [
      {
        past: `claim, ${confirmed(1)}`,
        entries: [],
        answers: {
          "h1 status": [status()],
          status: [status(["x-p1", "r-p1", "r-p2", "r-p3"].map((id) => record(id, "confirmed")))],
        },
      },
      {
        result,
        journal: `resume, revert p3 h2, revert p2 h2, ${REST}, release p3 h2, release p2 h2, unclaim, end rolled-back`,
      },
    ],
  },
);

const reviewed =
  (isForced: boolean): Parameters<typeof scenes>[1] =>
  ({ ports, program }) =>
    rollbackRun([...ports.journal.entries()], ports, program, async (steps) => ({
      objections: steps.map(({ host, phase }) => `${host} ${phase}.`),
      isForced,
      program: { ...program, baseline: [] },
      leftOut: "outdated",
    }));
const FINISHED = { past: `claim, ${confirmed(1)}, unclaim`, ...ended({ kind: "done" }) };

scenes("An objection", reviewed(false), FINISHED, {
  "leaves a finished run as it was, and its hosts unlocked": [
    {},
    {
      result: {
        kind: "refused",
        why: messages.objections(["h1 1.", "h2 1."]),
        hint: messages.objectionsHint("r", [], true),
      },
      journal: "resume, claim h1, claim h2, unclaim, attempt, end done",
    },
  ],
  "holds after an attempt that was killed while it claimed the hosts": [
    { entries: [...(FINISHED.entries ?? []), { kind: "intent", verb: "claim", record: "r", hosts: [H2] }] },
    { result: expect.objectContaining({ kind: "refused" }) },
  ],
  "is raised if nodes must restart while a server is stopped": [
    { program: { starts: [batch([], ["h1"])] }, answers: { node: ["unit inactive\n"] } },
    { result: expect.objectContaining({ why: expect.stringContaining("`h1` is inactive") }) },
  ],
  "never delays the rollback of an unfinished run": [{ entries: [] }, { result }],
});

scenes("A forced rollback", reviewed(true), FINISHED, {
  "notes the objections, and sends only the probes that the review has left": [
    { probes: ["lost"] },
    { result, journal: expect.stringContaining("forced, probes-outdated, take-all-back") },
  ],
});

const UNLISTED = status([record("r-p2", "confirmed")]);
const stuck = (why: string) => ({
  kind: "rollback-incomplete",
  why: messages.backIncomplete(result.why, messages.notTakenBack(["h2"], why)),
  hosts: [H2],
});

scenes(
  "A record that the journal lacks",
  ({ ports }) => rollbackRun([...ports.journal.entries()], ports),
  { past: `claim, ${confirmed(1)}`, answers: { "h2 status": [UNLISTED], "revert p2": [FAILED] } },
  {
    "makes the rollback incomplete if it stays": [{}, { result: stuck("broken") }],
    "does so even if the journal has no phase": [{ past: "claim" }, { result: stuck("broken") }],
    "does so if it vanishes": [
      { answers: { "h2 status": [UNLISTED, UNLISTED, status()], "revert p2": [REFUSED] } },
      { result: stuck(messages.recordGone()) },
    ],
    "makes the outcome unknown if its host is silent": [
      { past: "claim", answers: { "revert p2": [LOST] } },
      { result: { kind: "unknown", why: messages.backUnknown(result.why, ["h2"]), hosts: [H2] } },
    ],
    "is reverted last if its host answers only then": [
      { answers: { "h2 status": [DOWN, DOWN, UNLISTED], "revert p2": [""] } },
      { result, journal: expect.stringContaining("take-back, revert p2 h2, matrix-after-take-back") },
    ],
    "may be on a host that never shows its records": [
      { answers: { "h2 status": [DOWN] } },
      { result: { kind: "unknown", why: messages.backUnknown(result.why, ["h2"]), hosts: [H2] } },
    ],
    "may be on a silent host even if the journal has no phase": [
      { past: "claim", answers: { "h2 status": [DOWN] } },
      { result: { kind: "unknown", why: messages.backUnknown(result.why, ["h2"]), hosts: [H2] } },
    ],
    "counts as a change once it is reverted": [{ past: "claim", answers: { "revert p2": [""] } }, { result }],
    "is tried again by the next rollback": [
      { past: `claim, ${confirmed(1)}, revert p2 h2:failed`, answers: { "revert p2": [""] } },
      { result, journal: `resume, revert p2 h2, ${REST}, release p2 h2, unclaim, end rolled-back` },
    ],
  },
);
