import { nameTarget } from "#model/probes/index.js";
import { type Scene, scenes } from "../../../../test/rollout/scene.js";
import {
  applied,
  batch,
  cell,
  DOWN,
  FAILED,
  GUARDED,
  gate,
  HANDWORK,
  ILL,
  move,
  REFUSED,
  record,
  status,
  step,
  WELL,
} from "../../../../test/rollout/scene-parts.js";
import type { RunContext } from "../rounds/context.js";
import { ABORTED, halt } from "../rounds/halt.js";
import type { RunPhase } from "../terms/run-program.js";
import { messages } from "../wording/messages.js";
import { expectedBefore, passTrial } from "./gate.js";

const pass = (run: RunContext, phase: RunPhase) =>
  passTrial(run, { phase, record: "r-p1", steps: phase.steps });
const ARMED: Scene = { past: applied("p1"), timers: { "p1 h1": 60, "p1 h2": 60 } };
const failed = (...what: string[]) => halt(messages.gateFailed(1, what));
const UNREACHED = "`h1` cannot reach `m1`";
const ELECTIONS = [cell(nameTarget("holder", "10.0.0.9")), cell(nameTarget("announcer", "web/shop"))];
const showing = (text: string): Scene => ({ answers: { "h2 status": [text] } });

scenes("The gate of a phase", pass, ARMED, {
  "measures, and then asks each host over a new login": [
    {},
    {
      story: "probe m1, quorum, gate 1 passed",
      requests: "h1 switch p1, h2 switch p1, h1 status, h2 status",
    },
  ],
  "needs no quorum in a full stop": [
    { program: { strategy: "full-stop" } },
    { story: "probe m1, gate 1 passed" },
  ],
  "counts the holders of addresses that move": [
    { phases: [{ expected: ELECTIONS }] },
    { story: `probe ${ELECTIONS.map(({ to }) => to).join(" ")}, quorum, gate 1 passed` },
  ],
  "leaves Services to the next test while a speaker has its node's former address": [
    { phases: [{ expected: ELECTIONS, turns: [batch([move("h2")])] }] },
    { story: `probe ${ELECTIONS[0]?.to}, quorum, kubernetes-not-measured, gate 1 passed` },
  ],
  "fails at its timeout": [
    { phases: [{ gate: gate(2) }], probes: ["lost"] },
    { result: failed(UNREACHED), seconds: 2, journal: "gate 1 failed" },
  ],
  "fails a margin before the first timer": [
    { phases: [{ gate: gate(9) }], timers: { "p1 h1": 11 }, probes: ["lost"] },
    { result: failed(UNREACHED), seconds: 1 },
  ],
  "ends at an abort": [
    { phases: [{ gate: gate(9) }], probes: ["lost"], wish: "abort" },
    { result: ABORTED, seconds: 0 },
  ],
  "looks at the cluster's nodes": [
    { phases: [{ turns: [batch()] }], answers: { node: [DOWN] } },
    { result: failed("cannot query `h1`: down") },
  ],
  "needs a new login": [
    { refusesNewLogins: true },
    { result: halt("Cannot log in to `h1` after the change: unreachable (no login)") },
  ],
  "needs each host's status": [
    { answers: { status: [FAILED] } },
    { result: halt("Cannot read the state of `h1`: broken") },
  ],
  "needs the record": [showing(status()), { result: halt(messages.recordMissing("h2", "r-p1")) }],
  "notices a rollback": [
    showing(status([record("r-p1", "reverted")])),
    { result: halt("`h2` is no longer in the applied state: its change is rolled back") },
  ],
  "notices a reboot": [
    showing(status([record("r-p1", "switched", { rebooted: "yes" })])),
    {
      result: halt(
        "`h2` is no longer in the applied state: its change is applied, not confirmed after a reboot",
      ),
    },
  ],
  "notices another boot id": [
    showing(status([record("r-p1", "switched")]).replace("boot b", "boot c")),
    { result: halt(messages.otherBoot("h2")) },
  ],
  "passes with just the margin left": [{ takes: { status: 50 } }, {}],
  "fails with less": [{ takes: { status: 51 } }, { result: halt(messages.tooLateToConfirm(9, 10)) }],
});

scenes(
  "The operator's confirmation",
  pass,
  { ...ARMED, policy: { awaitsConfirmation: true } },
  {
    "is followed by another measurement": [{}, { journal: "gate 1 passed, asked-to-confirm, gate 1 passed" }],
    "may be refused": [{ operator: [false] }, { result: halt("The operator did not confirm") }],
    "may be aborted": [
      { wish: "abort", wishFrom: "asked-to-confirm" },
      { result: ABORTED, journal: "gate 1 passed, asked-to-confirm" },
    ],
    "is not asked for twice": [
      { past: `${applied("p1")}, decision 1 confirm` },
      { journal: "gate 1 passed" },
    ],
  },
);

const FIRST = { isGuarded: true, steps: [step("h2")] } as const;
const CHECKED = [
  {
    ...FIRST,
    steps: [step("h1", { guarded: GUARDED }), step("h2", { guarded: { ...GUARDED, checks: ["curl"] } })],
  },
];
const ports = { learn: async (_: RunPhase, hasPassed: boolean) => ({ faults: [`learnt ${hasPassed}`] }) };
const beat = (renewal: string) => ({ renewals: new Map([["n1", renewal]]), pods: new Map(), starting: [] });
const lag = (lagSeconds: number) => ({ kind: "healthy", lagSeconds }) as const;

scenes(
  "The gate of a guarded phase",
  pass,
  { ...ARMED, phases: [FIRST, FIRST] },
  {
    "flushes the other hosts first": [
      {},
      {
        requests: "h1 flush, h1 switch p1, h2 switch p1, h2 status",
        story: "probe m1, quorum, health, health, gate 1 passed",
      },
    ],
    "runs the checks where there are any": [
      { phases: CHECKED },
      { requests: "h1 switch p1, h2 switch p1, h2 check p1 20 (21 s), h1 status, h2 status" },
    ],
    "reports health and a failed check": [
      { phases: CHECKED, health: [ILL], answers: { check: ["note curl\nwhy hung\n"] } },
      { result: failed("The cluster is not healthy: ill", "on `h2`, the check `curl` hung") },
    ],
    "fails if checks cannot run": [
      { phases: CHECKED, answers: { check: [REFUSED] } },
      { result: failed("cannot run the checks on `h2`: no") },
    ],
    "fails on what the real state shows": [{ ports }, { result: failed("learnt true") }],
    "reads the real state after a failure too": [
      { ports, probes: ["lost"] },
      { result: failed("learnt false", UNREACHED) },
    ],
    "does not read it after an abort": [
      { ports, wish: "abort" },
      { result: ABORTED, journal: "gate 1 passed" },
    ],
    "watches the first host for the cluster's lag": [{ health: [lag(10)] }, { seconds: 10 }],
    "watches for at most half of the time left": [{ health: [lag(100)] }, { seconds: 25 }],
    "watches it only until its heartbeats": [
      { health: [lag(60)], heartbeats: [beat("a"), beat("b")] },
      { seconds: 1, story: "probe m1, quorum, health, health, probe m1, quorum, health, gate 1 passed" },
    ],
    "gives a silent node that lag": [
      { health: [lag(20), lag(20), ILL], heartbeats: [beat("a")] },
      { result: failed("The cluster is not healthy: ill"), seconds: 25 },
    ],
    "adds that watch to its timeout": [
      { phases: [{ ...FIRST, gate: gate(5) }, FIRST], health: [lag(10)], probes: ["delivered", "lost"] },
      { result: failed(UNREACHED), seconds: 15 },
    ],
    "does not watch a later host": [{ health: [lag(10)], at: 2 }, { seconds: 0 }],
    "does not watch the only host": [{ health: [lag(10)], phases: [FIRST, {}] }, { seconds: 0 }],
    "runs again if health has changed since": [
      { phases: [{ ...FIRST, gate: gate(5, 2) }, FIRST], health: [WELL, WELL, ILL, WELL] },
      { seconds: 4 },
    ],
  },
);

scenes(
  "The matrix before a phase",
  (run, { number }) => expectedBefore(run, number),
  { phases: [{}, { handwork: HANDWORK }], at: 2 },
  {
    "is the baseline at first": [{ at: 1, past: "by-hand-done-1" }, { result: [cell("m0")] }],
    "is that of the previous phase": [{}, { result: [cell("m1")] }],
    "includes manual steps that are done": [{ past: "by-hand-done-2" }, { result: [cell("manual")] }],
  },
);
