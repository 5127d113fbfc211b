import { expect } from "vitest";
import { type Scene, scenes } from "../../../test/rollout/scene.js";
import {
  applied,
  batch,
  CLAIMED,
  confirmed,
  DOWN,
  FAILED,
  gate,
  H2,
  ILL,
  node,
  status,
  stay,
  TAKEN,
  WAITING,
} from "../../../test/rollout/scene-parts.js";
import { noRun, resumeRun } from "./resume.js";
import { ABORTED } from "./rounds/halt.js";
import { statusOf } from "./status-of.js";
import type { RunOutcome } from "./terms/outcome.js";
import { messages } from "./wording/messages.js";

const ended = (outcome: RunOutcome): Scene => ({ entries: [{ kind: "end", outcome }] });
const LEFT = { kind: "left", armed: [] } as const;
const DONE = { kind: "done" } as const;
const LOCKED = { kind: "locked", by: "other" } as const;
const OVERTAKEN = { kind: "taken-over", by: "r@c9" } as const;
const STRANGE = { kind: "refused", why: messages.claimGone("h2", null), hint: messages.strangeHint() };
const back = (why: string) => ({ kind: "rolled-back", why });
const differs = (phase: number) =>
  back(messages.resumeDiffers(phase, [`\`h1\` cannot reach \`m${phase - 1}\``]));
const past = `claim, ${confirmed(1)}`;

scenes(
  "A resumed run that is asked to stop before the next phase",
  ({ ports }) => resumeRun([...ports.journal.entries()], ports),
  { past, phases: [{}, {}, {}], wish: "after-gate" },
  {
    "needs a journal": [
      { ports: { journal: { entries: () => [], append: async () => {} } } },
      { result: noRun() },
    ],
    "first lets pods return to a node that was drained for that phase, and waits for them": [
      {
        past: `${past}, cordoning`,
        phases: [{}, { turns: [batch([stay("h1")])] }],
        policy: { healthTimeoutSeconds: 10 },
        answers: { nodes: [node("h1", { mark: "r" })], "pods-on": [WAITING] },
        probes: ["lost", "delivered"],
      },
      { result: LEFT, journal: expect.stringContaining("uncordoned, matrix-at-resume") },
    ],
    "is left alone if it has ended": [
      { past: `${past}, unclaim`, ...ended(DONE) },
      { result: DONE, requests: "" },
    ],
    "is left alone if it was taken over": [ended(OVERTAKEN), { result: OVERTAKEN, requests: "" }],
    "only frees hosts that stayed claimed": [
      ended(DONE),
      { result: DONE, journal: "resume, unclaim, end done" },
    ],
    "writes nothing if a host contradicts the journal": [
      { answers: { "h1 status": [DOWN], "h2 status": [status([], "-")] } },
      { result: STRANGE, journal: "" },
    ],
    "compares again after the takeover": [
      { past: "claim", answers: { "h2 status": [status(), status([], "-")] } },
      { result: STRANGE, journal: "resume, end refused" },
    ],
    "yields to another controller": [
      { answers: { claim: [TAKEN] } },
      {
        result: OVERTAKEN,
        journal: "resume, attempt",
        notes: ["The run could not continue: `r@c9` has taken it over."],
      },
    ],
    "frees all hosts if one is locked and none has changed": [
      { past: "claim h1", answers: { "h2 claim": [CLAIMED] } },
      { result: LOCKED, journal: "resume, claim h2:refused, unclaim h1, end locked" },
    ],
    "keeps its hosts otherwise": [
      { past: `${past}, unclaim h2`, ...ended(LEFT), answers: { "h2 claim": [CLAIMED] } },
      { result: LOCKED, journal: "resume, claim h2:refused, attempt, end left" },
    ],
    "starts from the beginning without a phase": [
      { past: "claim" },
      {
        result: expect.objectContaining({ why: messages.stoppedBeforePhase(1) }),
        journal: "resume, health-before, gate 0 passed, unclaim, end refused",
      },
    ],
    "completes the last decision to confirm": [
      { past: `${past}, ${applied("p2")}, decision 2 confirm`, ...ended(LEFT) },
      {
        result: LEFT,
        story: "resume, confirm p2, hook confirmed, probe m2, quorum, matrix-at-resume, end left",
      },
    ],
    "needs no quorum in a full stop": [
      { program: { strategy: "full-stop" }, quorum: [ILL] },
      { result: LEFT, events: [expect.objectContaining({ kind: "gate", phase: 1 })] },
    ],
    "rolls back if it cannot confirm": [
      { past: `claim, ${applied("p1")}, decision 1 confirm`, answers: { confirm: [FAILED] } },
      { result: back("`h1` was not confirmed: broken") },
    ],
    "rolls back if the network has changed since": [
      { probes: ["lost", "delivered"] },
      { result: differs(2) },
    ],
    "does not wait for it after an abort": [
      { phases: [{ gate: gate(5) }], probes: ["lost", "delivered"], wish: "abort" },
      { result: back(ABORTED.why), seconds: 0 },
    ],
    "reverts an undecided phase, to begin it again": [
      { past: "claim, arm p1, gate 1 passed" },
      { result: LEFT, journal: "resume, begins-again, revert p1, matrix-at-resume, end left" },
    ],
    "does not begin it again on another network": [
      { past: "claim, arm p1", probes: ["lost", "delivered"] },
      { result: differs(1) },
    ],
    "does not begin it again after a failed revert": [
      { past: "claim, arm p1", answers: { revert: [FAILED, ""] } },
      { result: back(messages.leftUndecided(1)) },
    ],
    "does not begin it again with a silent host": [
      { past: "claim, arm p1", answers: { "h2 revert": [DOWN] } },
      {
        result: {
          kind: "unknown",
          why: messages.backUnknown(messages.leftUndecided(1), ["h2"]),
          hosts: [H2],
        },
      },
    ],
    "does not begin it again after a failed gate": [
      { past: "claim, arm p1, gate 1 failed" },
      { result: back(messages.gateFailed(1, ["earlier"])) },
    ],
    "completes a decision to roll back": [
      { past: `${past}, decision 1 take-back` },
      { result: back("earlier") },
    ],
    "completes an abort": [
      { past: `${past}, take-all-back` },
      { result: back("earlier"), data: [{ kind: "take-all-back", isAsked: false }] },
    ],
  },
);

scenes(
  "The summary of a run",
  ({ ports }) => statusOf(ports.journal.entries()),
  {},
  {
    "has phase 0 at first": [{}, { result: { phase: 0, ended: null, canResume: true } }],
    "has the last phase and the outcome": [
      { past: confirmed(1, 2), ...ended(DONE) },
      { result: { phase: 2, ended: DONE, canResume: false } },
    ],
    "needs a journal": [{ ports: { journal: { entries: () => [], append: async () => {} } } }, {}],
  },
);
