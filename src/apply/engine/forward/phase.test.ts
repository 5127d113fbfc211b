import { expect } from "vitest";
import { hostId } from "#model/index.js";
import { type Scene, scenes } from "../../../../test/rollout/scene.js";
import {
  AT_SWITCH,
  applied,
  batch,
  cell,
  confirmed,
  DOWN,
  FAILED,
  gate,
  H1,
  HANDWORK,
  ILL,
  move,
  REFUSED,
  SERVICES,
  step,
} from "../../../../test/rollout/scene-parts.js";
import { say } from "../cluster/messages.js";
import { ABORTED, halt } from "../rounds/halt.js";
import { RunLeft } from "../rounds/stopped.js";
import type { ManualSteps, RunPhase } from "../terms/run-program.js";
import { messages } from "../wording/messages.js";
import { closePhase, runPhase } from "./phase.js";

const REST = "gate 1 passed, decision 1 confirm, confirm p1";
const PLAIN = `arm p1, switch p1, ${REST}`;
const FULL = { strategy: "full-stop", services: SERVICES } as const;
const UNHEALTHY = halt("The cluster is not healthy: ill");
const quorums = {
  findFaults: async (phase: number) => (phase === 0 ? ["fault"] : []),
  findNeeded: async () => [],
};
const beforeGuarded = async () => ["a", "b"];

function slowRound(count: number): Scene {
  const hosts = Array.from({ length: count }, (_, index) => hostId(`h${index}`));
  return { program: { hosts }, phases: [{ steps: hosts.map((host) => step(host)) }], takes: { arm: 31 } };
}

scenes(
  "A phase",
  runPhase,
  {},
  {
    "arms, applies, measures, decides and confirms": [
      { ports: { beforeGuarded } },
      { story: `hook before, arm p1, switch p1, probe m1, quorum, ${REST}, hook confirmed` },
    ],
    "waits for the operator at the switch, and flushes afterwards": [
      { phases: [{ steps: [...AT_SWITCH.slice(0, 1), step("h2")] }] },
      { journal: `asked-if-ready-1, ready-at-switch, arm p1, switch p1, at-switch-there-1, flush, ${REST}` },
    ],
    "does not begin without the operator at the switch": [
      { phases: [{ steps: AT_SWITCH }], operator: [false] },
      {
        result: halt(messages.notReadyAtSwitch(1)),
        notes: [
          "Log in to the switch and prepare this for phase 1, but do not apply it yet:\n  tag h1\n  tag h2",
        ],
      },
    ],
    "may be aborted at the switch": [{ phases: [{ steps: AT_SWITCH }], wish: "abort" }, { result: ABORTED }],
    "of a fix needs no healthy cluster, and flushes": [
      { program: { fix: { keepsQuorum: false } }, ports: { quorums } },
      { journal: `arm p1, switch p1, flush, ${REST}` },
    ],
    "extends its timers after slow rounds": [slowRound(2), { journal: expect.stringContaining("extend") }],
    "halts an untouched run if the cluster is not ready": [
      { ports: { quorums } },
      { result: halt(say.notBegun(1, "fault; gave up after 0 s")) },
    ],
    "pauses a run that has begun": [
      { ports: { quorums }, phases: [{}, {}], at: 2, past: confirmed(1) },
      { result: new RunLeft(say.notBegun(2, "fault; gave up after 0 s")) },
    ],
    "does not begin after an abort": [{ wish: "abort" }, { result: ABORTED, story: "" }],
    "may be aborted until the decision": [
      { wish: "abort", wishFrom: 1, takes: { status: 1 } },
      { result: ABORTED, journal: "arm p1, switch p1, gate 1 passed" },
    ],
    "obeys its hook": [
      { ports: { hooks: { before: async () => ({ ok: false, why: "no" }), after: async () => {} } } },
      { result: halt(messages.hookRefused(1, "no")) },
    ],
    "names the obstacles to a guarded step": [
      { ports: { beforeGuarded }, phases: [{ isGuarded: true }] },
      { result: halt("a; b"), story: "quorum -h1 -h2, hook before" },
    ],
    "of a full stop stops services and flushes first": [
      { program: FULL },
      { journal: `${applied("services")}, flush, ${PLAIN}` },
    ],
    "halts if they do not stop": [
      { program: FULL, answers: { switch: [FAILED] } },
      { result: halt("Cannot stop the services on `h1`: broken") },
    ],
    "keeps them stopped before the guarded phases": [
      { program: FULL, past: applied("services"), phases: [{}, { isGuarded: true }] },
      { journal: `extend services, flush, ${PLAIN}` },
    ],
    "starts them if it is the first guarded one": [
      { program: FULL, past: applied("services"), phases: [{ isGuarded: true }], health: [ILL] },
      { result: UNHEALTHY, journal: "revert services, release services" },
    ],
  },
);

const ASKED = "asked-by-hand-there-1, by-hand-done-1";
const PASSED = "gate 1 passed, decision 1 confirm";
const NOT_DONE = halt(messages.notDoneByHand(1));
const manual = (more: Partial<ManualSteps>, rest: Partial<RunPhase> = {}) => [
  { steps: [], handwork: { ...HANDWORK, ...more }, ...rest },
];
const FAILING: Scene = { probes: ["lost"], operator: [true, false] };
const SLOW = { gate: gate(60, 5) };
const NODE_DOWN: Scene = {
  program: { strategy: "full-stop" },
  answers: { node: [DOWN] },
  operator: [true, false],
};

scenes(
  "Manual steps",
  runPhase,
  { phases: manual({}) },
  {
    "are asked for and measured": [
      {},
      { story: `hook before, ${ASKED}, probe manual, quorum, ${PASSED}, hook confirmed` },
    ],
    "come before the hosts": [
      { phases: [{ handwork: HANDWORK }] },
      { journal: `${ASKED}, matrix-by-hand, ${PLAIN}` },
    ],
    "are not asked for twice": [{ past: "by-hand-done-1" }, { journal: PASSED }],
    "are not asked for if their signs show": [
      { phases: manual({ signs: [cell("up"), cell("gone", "any")] }) },
      { story: `hook before, probe up gone, probe manual up, quorum, ${PASSED}, hook confirmed` },
    ],
    "are asked for after 4 s without signs": [
      { phases: manual({ signs: [cell("up")] }), probes: ["lost"], operator: [false] },
      { result: NOT_DONE, seconds: 4 },
    ],
    "may be aborted while signs are awaited": [
      { phases: manual({ signs: [cell("up")] }), probes: ["lost"], wish: "abort", wishFrom: 1 },
      { result: ABORTED, seconds: 1 },
    ],
    "are asked for again with what fails": [
      { ...FAILING, past: "by-hand-done-1", operator: [false] },
      {
        result: NOT_DONE,
        notes: [
          "`h1` cannot reach `manual`",
          "The connectivity test still fails: `h1` cannot reach `manual`.\n  Manual steps for phase 1:\n  Do.",
        ],
      },
    ],
    "are not asked for again after a stop request": [
      { ...FAILING, wish: "after-gate" },
      { result: NOT_DONE, journal: `${ASKED}, matrix-by-hand` },
    ],
    "may be aborted while they are measured": [
      { ...FAILING, phases: manual({}, SLOW), wish: "abort", wishFrom: 5 },
      { result: ABORTED, seconds: 5 },
    ],
    "on a device fail 25 s after settling": [
      { ...FAILING, phases: manual({}, SLOW) },
      { result: NOT_DONE, seconds: 30 },
    ],
    "on a node get the gate's whole time": [
      { ...FAILING, phases: manual({ hosts: [hostId("nas"), H1] }, SLOW) },
      { result: NOT_DONE, seconds: 60 },
    ],
    "on a node need the cluster": [
      { ...NODE_DOWN, phases: manual({ hosts: [H1] }, { turns: [batch()] }) },
      { result: NOT_DONE },
    ],
    "on a device need neither nodes nor quorum in a full stop": [
      { ...NODE_DOWN, quorum: [ILL], phases: manual({}, { turns: [batch()] }) },
      {},
    ],
    "halt if HA cannot be kept stopped": [
      {
        ...FAILING,
        program: { haHosts: [H1] },
        answers: { extend: [REFUSED], "switch ha-services-2": [FAILED] },
      },
      { result: halt("Cannot stop the services on `h1`: broken") },
    ],
  },
);

const TWICE = [{ turns: [batch([move("h1", "k3s")])] }];
const NOT_AGAIN = say.notRestartedAgain([H1], "cannot query `h1`: down; gave up after 0 s");

scenes(
  "After its confirmation, a phase",
  closePhase,
  { past: confirmed(1) },
  {
    "pauses if the second restart cannot begin": [
      { phases: TWICE, answers: { node: [DOWN] } },
      { result: new RunLeft(NOT_AGAIN) },
    ],
    "halts if the second restart fails": [
      { phases: TWICE, answers: { restart: [DOWN] } },
      { result: halt(NOT_AGAIN) },
    ],
    "of a rolling stop needs its nodes back": [
      { program: { strategy: "rolling-stop" }, past: applied("services"), health: [ILL] },
      { result: UNHEALTHY, story: "hook confirmed, revert services, release services, health" },
    ],
    "of a rolling stop goes on once they are": [{ program: { strategy: "rolling-stop" } }, {}],
    "pauses if pods cannot be renewed": [
      { phases: [{ turns: [batch([move("h1")])] }], answers: { nodes: [DOWN] } },
      { result: new RunLeft("The request failed on every API server (`h1`: down); gave up after 0 s") },
    ],
  },
);

scenes(
  "The gate of manual steps",
  runPhase,
  { phases: manual({}), past: "by-hand-done-1" },
  {
    "gets the time that the operator has set": [
      { ...FAILING, operator: [false], policy: { manualSeconds: 2 } },
      { result: NOT_DONE, seconds: 2 },
    ],
  },
);
