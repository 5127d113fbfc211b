import { expect } from "vitest";
import { scenes } from "../../../../test/rollout/scene.js";
import {
  AT_SWITCH,
  applied,
  batch,
  confirmed,
  DOWN,
  FAILED,
  gate,
  H1,
  ILL,
  WELL,
} from "../../../../test/rollout/scene-parts.js";
import { say } from "../cluster/messages.js";
import { ABORTED } from "../rounds/halt.js";
import { RunLeft } from "../rounds/stopped.js";
import { messages } from "../wording/messages.js";
import { beginForward, goForward } from "./forward.js";

const DONE = { kind: "done" };
const refused = (why: string, hint: string) => ({ kind: "refused", why, hint });
const STOPPED = refused(messages.stoppedBeforePhase(1), messages.nothingChangedHint());
const DIFFERS = refused(messages.baselineDiffers(["`h1` cannot reach `m0`"]), messages.baselineHint());

scenes(
  "Before the first phase, a run",
  beginForward,
  { past: "claim", wish: "after-gate" },
  {
    "checks health and the baseline": [
      {},
      {
        result: STOPPED,
        story: "health, health-before, probe m0, quorum, gate 0 passed, unclaim, end refused",
      },
    ],
    "needs no second silence after pre-flight": [{}, { result: STOPPED, unchanged: [true] }],
    "checks neither for a fix": [
      { program: { fix: { keepsQuorum: true } } },
      { result: STOPPED, story: "unclaim, end refused" },
    ],
    "refuses an unhealthy cluster": [
      { health: [ILL] },
      { result: refused(messages.unhealthy(["ill"]), messages.illHint()) },
    ],
    "refuses a server that is down": [
      { phases: [{ turns: [batch()] }], answers: { node: [DOWN] } },
      { result: { kind: "refused", ...say.notWhole(["cannot query `h1`: down"]) } },
    ],
    "refuses another baseline": [
      { probes: ["lost"], phases: [{ gate: gate(2) }] },
      { result: DIFFERS, seconds: 2 },
    ],
    "does not wait for the baseline after an abort": [
      { probes: ["lost"], phases: [{ gate: gate(2) }], wish: "abort" },
      { result: DIFFERS, seconds: 0 },
    ],
    "refuses hosts whose records it cannot read": [
      { answers: { status: [DOWN] } },
      { result: refused(messages.notObserved("h1", DOWN), messages.foreignHint()) },
    ],
  },
);

const past = `claim, ${confirmed(1)}`;
const back = (why: string) => ({ kind: "rolled-back", why });

scenes(
  "Between phases, a run",
  (run) => goForward(run, 2),
  { past, phases: [{}, { steps: AT_SWITCH }] },
  {
    "can be left": [{ wish: "leave" }, { result: new RunLeft(), story: "" }],
    "can be aborted": [
      { wish: "abort" },
      { result: back(ABORTED.why), journal: expect.stringMatching(/^take-all-back/) },
    ],
    "can be stopped": [{ wish: "after-gate" }, { result: { kind: "left", armed: [] }, story: "end left" }],
    "rolls back at a stop if services are stopped": [
      { wish: "after-gate", past: `${past}, ${applied("services")}` },
      { result: back(messages.stoppedBeforePhase(2)) },
    ],
  },
);

scenes(
  "After the last phase, a run",
  (run) => goForward(run, 2),
  { past },
  {
    "checks everything again": [
      {},
      { result: DONE, story: "health, health, probe m1, quorum, final-matrix, unclaim, end done" },
    ],
    "repeats the last gate's measurement after a change of routes": [
      { program: { isOfRoutes: true } },
      { result: DONE, story: expect.stringContaining("probe m1 repeated") },
    ],
    "needs no second silence after a change of routes": [
      { program: { isOfRoutes: true } },
      { result: DONE, unchanged: [true] },
    ],
    "sends every probe again after any other change": [{}, { result: DONE, unchanged: [false] }],
    "rolls back if services do not start": [
      { past: `${past}, ${applied("services")}`, answers: { "h2 revert": [FAILED, ""] } },
      { result: back(messages.servicesLeft(["h2"])) },
    ],
    "rolls back an unhealthy cluster": [
      { health: [ILL, WELL] },
      { result: back(messages.unhealthy(["ill"])) },
    ],
    "rolls back another matrix": [
      { probes: ["lost", "delivered"] },
      { result: back(messages.finalDiffers(["`h1` cannot reach `m1`"])) },
    ],
    "can still be aborted": [{ wish: "abort", wishFrom: "final-matrix" }, { result: back(ABORTED.why) }],
    "keeps its hosts if HA does not start": [
      { past: `${past}, arm ha-services h1`, answers: { revert: [FAILED] } },
      {
        result: { kind: "unknown", why: messages.servicesLeft(["h1"]), hosts: [H1] },
        journal: "final-matrix, revert ha-services h1:failed, services-left, end unknown",
      },
    ],
  },
);
