import { expect } from "vitest";
import { scenes } from "../../../../test/rollout/scene.js";
import {
  AT_SWITCH,
  applied,
  confirmed,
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
import type { RunContext } from "../rounds/context.js";
import type { RunPhase } from "../terms/run-program.js";
import { messages } from "../wording/messages.js";
import { noTrouble, rollBackPhase } from "./rollback.js";

async function rollBack(run: RunContext, { number }: Pick<RunPhase, "number">) {
  const trouble = noTrouble();
  await rollBackPhase(run, number, trouble);
  return (
    [
      ...trouble.failed,
      ...[...trouble.silent].map((host) => [host, "silent"]),
      ...[...trouble.unflushed].map((host) => [host, "unflushed"]),
    ]
      .map((pair) => pair.join(" "))
      .join(", ") || null
  );
}

const GONE = { "h2 revert": [REFUSED], status: [status()] };
const ROLLING = { strategy: "rolling-stop", services: SERVICES } as const;

scenes(
  "The rollback of a phase",
  rollBack,
  { past: applied("p1"), timers: { "p1 h2": 10 } },
  {
    "reverts and flushes": [
      {},
      {
        story: "revert p1, flush, hook reverted",
        requests: "h1 revert p1, h2 revert p1, h1 flush, h2 flush",
      },
    ],
    "takes the newest record first, and flushes nothing if none was applied": [
      { past: "arm p1, arm p1-r1 h2" },
      { journal: "revert p1-r1 h2, revert p1" },
    ],
    "stops services for a confirmed one": [
      { past: confirmed(1), program: ROLLING },
      { journal: `${applied("services")}, revert p1, flush, revert services, release services` },
    ],
    "does not stop them for another": [{ program: ROLLING }, { journal: "revert p1, flush" }],
    "goes on if they do not stop": [
      {
        past: confirmed(1),
        program: { ...ROLLING, strategy: "full-stop" },
        answers: { "h2 arm": [REFUSED] },
      },
      { journal: "arm services h1 h2:refused, services-run, revert p1, flush" },
    ],
    "collects failures and refusals": [
      { answers: { "h1 revert": [FAILED], "h2 revert": [REFUSED] } },
      { result: "h1 broken, h2 no" },
    ],
    "asks a silent host again as soon as it answers": [
      { timers: { "p1 h2": 300 }, answers: { "h2 revert": [LOST, LOST, LOST, ""] } },
      { journal: "revert p1 h1 h2:unknown, revert p1 h2, flush", seconds: 10 },
    ],
    "asks it a last time after its timer": [
      { timers: { "p1 h2": 5 }, answers: { "h2 revert": [LOST, LOST, LOST, ""] } },
      { journal: "revert p1 h1 h2:unknown, revert p1 h2, flush", seconds: 7 },
    ],
    "has no timer to wait for on a confirmed host": [
      { past: confirmed(1), answers: { "h2 revert": [DOWN] } },
      {
        result: "h2 silent",
        journal: "revert p1 h1 h2:unreachable, revert p1 h2:unreachable, flush h1",
        seconds: 0,
      },
    ],
    "accepts that an unconfirmed record is gone": [{ answers: GONE }, {}],
    "does not accept it of a confirmed one": [
      { past: confirmed(1), answers: GONE },
      { result: `h2 ${messages.recordGone()}` },
    ],
    "notes a failed flush": [
      { answers: { "h2 flush": [DOWN] } },
      { result: "h2 unflushed", notes: [messages.notFlushed("h2", DOWN)] },
    ],
    "restores only the ports of hosts that applied": [
      { phases: [{ steps: AT_SWITCH }], past: "arm p1, switch p1 h1" },
      { notes: [messages.nowAtSwitch(["untag h1"])] },
    ],
    "does not restore a port twice": [
      { phases: [{ steps: AT_SWITCH }], past: `${applied("p1")}, revert p1 h1` },
      { notes: [messages.nowAtSwitch(["untag h2"])] },
    ],
    "sends its limits again after a failed try": [
      { past: "arm p1, revert p1 h1:failed h2:refused" },
      { requests: "h1 allow p1 180, h2 allow p1 180, h1 revert p1, h2 revert p1" },
    ],
  },
);

const steps = [step("h1"), step("h2", { guarded: GUARDED })];
const OUTPUT = { notes: ["`h1`: said"] };

scenes(
  "The output of an activation",
  rollBack,
  {
    phases: [{ steps }],
    past: applied("p1"),
    answers: { status: [status([record("r-p1", "switched", { note: "said" })])] },
  },
  {
    "is noted if the host has kept any": [{ answers: { "h2 status": [status()] } }, OUTPUT],
    "is not fetched where none ran": [{ past: "arm p1, switch p1 h1" }, OUTPUT],
    "is not fetched where it was reported": [{ past: "arm p1, switch p1 h1:unknown h2:failed" }, OUTPUT],
    "is fetched after a confirmation too, since the undo may fail": [
      { past: `${applied("p1")}, confirm p1 h2` },
      { notes: ["`h1`: said", "`h2`: said"] },
    ],
    "is not fetched from a silent host": [
      { answers: { "h2 revert": [DOWN] } },
      { ...OUTPUT, result: "h2 silent" },
    ],
    "is skipped if the status fails": [{ answers: { "h2 status": [DOWN] } }, OUTPUT],
  },
);

scenes(
  "New time limits",
  (run, phase) =>
    rollBack(
      { ...run, program: { ...run.program, phases: run.program.phases.with(1, { ...phase, steps }) } },
      phase,
    ),
  { phases: [{}, {}], at: 2, past: "arm p2" },
  {
    "go to the hosts that they concern": [
      {},
      { requests: expect.stringMatching(/^h2 allow p2 180 7(, h. revert p2 \(37 s\)){2}$/) },
    ],
  },
);

scenes(
  "A phase that the program lacks",
  (run) => rollBack(run, { number: 9 }),
  {},
  { "has no rollback": [{}, { story: "" }] },
);
