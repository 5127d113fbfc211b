import { expect } from "vitest";
import { scenes } from "../../../../test/rollout/scene.js";
import {
  applied,
  DOWN,
  FAILED,
  GUARDED,
  LOST,
  REFUSED,
  record,
  SERVICES,
  status,
  step,
} from "../../../../test/rollout/scene-parts.js";
import { halt } from "../rounds/halt.js";
import { messages } from "../wording/messages.js";
import { carryConfirm } from "./confirming.js";

const DECIDED = `${applied("p1")}, decision 1 confirm`;
const AGAIN = "arm p1-r1 h2, switch p1-r1 h2, gate 1 passed, decision 1 confirm, confirm p1-r1 h2";
const shows = (state: string) => status([record("r-p1", state), record("r-p1-r1", "switched")]);
const EXPIRED = { "h2 confirm p1$": [REFUSED], "h2 status": [shows("reverted")] };

scenes(
  "A decision to confirm",
  carryConfirm,
  { past: DECIDED, timers: { "p1 h2": 5 } },
  {
    "takes one round": [{}, { journal: "confirm p1", seconds: 0 }],
    "skips confirmed hosts": [{ past: `${DECIDED}, confirm p1 h1` }, { journal: "confirm p1 h2" }],
    "repeats a failed write at once": [
      { answers: { "h2 confirm": [FAILED, ""] } },
      { journal: "confirm p1 h1 h2:failed, confirm p1 h2", seconds: 0 },
    ],
    "halts if that fails too": [
      { answers: { "h2 confirm": [FAILED] } },
      { result: halt("`h2` was not confirmed: broken") },
    ],
    "asks silent hosts again after their timers": [
      {
        timers: { "p1 h1": 5, "p1 h2": 5 },
        answers: { "h1 confirm": [LOST, LOST, LOST, ""], "h2 confirm": [DOWN, DOWN, DOWN, ""] },
      },
      { journal: "confirm p1 h1:unknown h2:unreachable, confirm p1", seconds: 7 },
    ],
    "applies again where the timer was first": [
      { answers: EXPIRED },
      { journal: `confirm p1 h1 h2:refused, revert p1 h2, ${AGAIN}` },
    ],
    "applies again after a second try is refused": [
      { answers: { ...EXPIRED, "h2 confirm p1$": [FAILED, REFUSED] } },
      { journal: `confirm p1 h1 h2:failed, confirm p1 h2:refused, revert p1 h2, ${AGAIN}` },
    ],
    "applies again where the record is gone": [
      { answers: { ...EXPIRED, revert: [REFUSED], "h2 status": [status([record("r-p1-r1", "switched")])] } },
      {},
    ],
    "does not query a host that has rolled back": [
      { past: `${DECIDED}, revert p1 h2`, answers: { stage: [FAILED] } },
      {
        result: halt("Cannot prepare the change on `h2`: broken"),
        requests: "h1 confirm p1, h2 stage p1-r1 all",
      },
    ],
    "does not cover a record that no gate has passed": [
      { past: `${DECIDED}, confirm p1 h1, revert p1 h2, arm p1-r1 h2, switch p1-r1 h2` },
      { journal: `revert p1-r1 h2, ${AGAIN.replaceAll("r1", "r2")}` },
    ],
    "gives up after two more tries": [
      {
        answers: {
          "h2 confirm": [REFUSED],
          "h2 status": [status(), shows("reverted"), status(), status([record("r-p1-r2", "switched")])],
        },
      },
      {
        result: halt(messages.notCarried(["h2"])),
        journal: expect.stringMatching(/confirm p1-r2 h2:refused$/),
      },
    ],
    "quotes a host that refuses": [
      { answers: { "h2 confirm": [REFUSED] } },
      { result: halt("`h2` refused the confirmation: no") },
    ],
    "quotes it past later rounds": [
      {
        past: `${DECIDED}, arm p1-r1 h1, decision 1 confirm`,
        answers: { confirm: [REFUSED], "h1 status": [status()] },
      },
      { result: halt("`h2` refused the confirmation: no") },
    ],
    "halts at a host that needs the operator": [
      { answers: { ...EXPIRED, "h2 status": [shows("failed")] } },
      { result: halt("`h2` is no longer in the applied state: its change is not fully rolled back") },
    ],
    "halts at a host without a status": [
      { answers: { ...EXPIRED, "h2 status": [DOWN] } },
      { result: halt(messages.notObserved("h2", DOWN)) },
    ],
    "halts at a host that does not roll back": [
      { answers: { ...EXPIRED, revert: [FAILED] } },
      { result: halt("`h2` did not roll back: broken") },
    ],
    "halts if services do not stop again": [
      {
        program: { strategy: "full-stop", services: SERVICES },
        answers: { ...EXPIRED, "switch services": [FAILED] },
      },
      { result: halt("Cannot stop the services on `h1`: broken") },
    ],
  },
);

const phases = [{ steps: [step("h1", { persist: [{ kind: "check", platform: "uci" }] })] }];

scenes(
  "A confirmation whose answer is lost",
  carryConfirm,
  {
    past: DECIDED,
    answers: {
      confirm: [LOST],
      status: [shows("confirmed"), status([record("r-p1", "confirmed", { persisted: "yes" })])],
    },
  },
  {
    "waits for the files": [{ phases }, { seconds: 0.5 }],
    "waits for guarded work": [{ phases: [{ steps: [step("h1", { guarded: GUARDED })] }] }, { seconds: 0.5 }],
    "does not wait without files": [{}, { seconds: 0 }],
    "does not wait for files that are never written": [
      { phases, policy: { persist: "never" } },
      { seconds: 0 },
    ],
  },
);
