import type { HostId, Unreachable } from "#model/index.js";
import { nameTarget } from "#model/probes/index.js";
import { scenes } from "../../../../test/rollout/scene.js";
import { applied, BLIND, cell, gate, H1, H2, ILL } from "../../../../test/rollout/scene-parts.js";
import type { RunContext } from "../rounds/context.js";
import { RunLeft } from "../rounds/stopped.js";
import type { RunPhase } from "../terms/run-program.js";
import { messages } from "../wording/messages.js";
import { agreeOnce, type GateAsk, passGate } from "./measure.js";

const asking = (more: Partial<GateAsk>) => async (run: RunContext, phase: RunPhase) => {
  const { passed, what } = await passGate(run, {
    phase: 1,
    cells: phase.expected,
    ...phase.gate,
    untilMs: phase.gate.timeoutSeconds * 1000,
    withQuorum: false,
    endsOnAbort: true,
    ...more,
  });
  return [passed, ...what];
};
const ONCE = [true, messages.agreed(1)];
const UNREACHED = [false, "`h1` cannot reach `m1`"];
const LATE = [false, messages.tooLate()];
const times = (count: number) => [true, `all probes gave the expected result ${count} times in a row`];
const quorums = { findFaults: async (phase: number) => [`fault ${phase}`], findNeeded: async () => [] };

scenes(
  "A gate",
  asking({}),
  { phases: [{ gate: gate(30, 4, 3) }] },
  {
    "spreads its measurements over the settling time": [
      {},
      {
        result: times(3),
        countdown: [30, 28, 26],
        story: "probe m1 repeated, probe m1 repeated, probe m1 repeated",
      },
    ],
    "sends every probe each time": [{}, { result: times(3), unchanged: [false, false, false] }],
    "of a change of routes sends the probes that must fail until two measurements in a row agree": [
      { program: { isOfRoutes: true }, probes: ["delivered", "lost", "delivered"] },
      { result: times(3), unchanged: [false, false, false, false, true] },
    ],
    "counts their duration as settling": [{ takes: { probe: 1 } }, { result: times(3), seconds: 5 }],
    "starts over after a disagreement": [
      { probes: ["delivered", "lost", "delivered"] },
      { result: times(3), seconds: 8 },
    ],
    "pauses at most 5 s, and settles from the first agreement": [
      { phases: [{ gate: gate(30, 12) }], probes: ["lost", "delivered"] },
      { result: times(4), seconds: 20 },
    ],
    "does not pause after a slow agreement": [{ takes: { probe: 2 } }, { result: times(3), seconds: 6 }],
    "pauses after a slow disagreement": [
      { takes: { probe: 2 }, probes: ["lost", "delivered"] },
      { result: times(3), seconds: 8.25 },
    ],
    "measures at most every 250 ms": [
      { phases: [{ gate: gate(0.5, 0, 3) }] },
      { result: times(3), seconds: 0.5 },
    ],
    "fails at its limit": [{ probes: ["lost"] }, { result: UNREACHED, seconds: 30 }],
    "does not count a late agreement": [
      { phases: [{}], takes: { probe: 2 } },
      { result: LATE, countdown: [0] },
    ],
    "ends at an abort": [
      { probes: ["lost"], wish: "abort" },
      { result: UNREACHED, seconds: 0 },
    ],
    "can be left": [{ wish: "leave" }, { result: new RunLeft() }],
    "asks for no quorum unless told to": [
      { phases: [{}], ports: { quorums } },
      { result: ONCE, story: "probe m1" },
    ],
    "sends nothing without cells": [{ phases: [{ expected: [] }] }, { result: ONCE, story: "" }],
    "accepts an expected loss, and anything for a free cell": [
      { phases: [{ expected: [cell("a", "any"), cell("b", "lost")] }], probes: ["lost"] },
      { result: ONCE },
    ],
    "needs a reading for each cell": [
      { ports: { measure: async () => [] } },
      { result: [false, "`h1` could not test `m1` (the probe returned no result)"] },
    ],
  },
);

scenes(
  "A gate with an earlier end for failures",
  asking({ failsAtMs: 2000, endsOnAbort: false }),
  { phases: [{ gate: gate(30, 4, 3) }], wish: "abort" },
  {
    "fails then": [{ probes: ["lost"] }, { result: UNREACHED, countdown: [2, 0] }],
    "finishes its count": [{}, { result: times(3), seconds: 4 }],
  },
);

scenes(
  "A gate that watches the cluster",
  asking({ withQuorum: true, lookAtCluster: async () => ["node"] }),
  {},
  {
    "lists every problem": [
      { probes: ["lost"], quorum: [ILL], ports: { quorums } },
      { result: [...UNREACHED, "etcd has no safe quorum: ill", "fault 1", "node"] },
    ],
    "needs a measured quorum": [
      { quorum: [BLIND] },
      { result: [false, "cannot check etcd's quorum: blind", "node"] },
    ],
  },
);

scenes(
  "An outside change",
  asking({ findChange: async () => "changed" }),
  {},
  {
    "ends the gate at the first measurement that could pass it": [
      { phases: [{ gate: gate(30, 4, 3) }] },
      { result: [false, "changed"], seconds: 4 },
    ],
  },
);

const GONE = "The gate passed, but `h1` could not test `m1` (gone).";

scenes(
  "A workload that is gone",
  asking({}),
  {
    ports: {
      measure: async () => [{ cell: cell("m1"), observed: "not-measured", why: "gone", isGone: true }],
    },
  },
  {
    "is noted": [{ past: "workloads-gone" }, { result: ONCE, notes: [GONE] }],
    "is not noted twice": [
      { entries: [{ kind: "note", what: "workloads-gone", detail: GONE }] },
      { result: ONCE, notes: [] },
    ],
  },
);

const TO_POD = nameTarget("to-pod", "h2");
const podNetworks = ["10.42.0.0/16", "10.44.0.0/16"];

scenes(
  "The probes of a gate",
  asking({}),
  {
    past: applied("services"),
    program: { podNetworks, starts: [] },
    phases: [{ expected: ["m1", "10.0.0.1", "10.42.0.1", TO_POD].map((to) => cell(to)) }],
  },
  {
    "are all sent while nodes run": [
      { past: "" },
      { result: ONCE, story: `probe m1 10.0.0.1 10.42.0.1 ${TO_POD}` },
    ],
    "leave out workloads while nodes are stopped": [
      { program: { podNetworks } },
      { result: ONCE, story: "probe m1 10.0.0.1 10.42.0.1" },
    ],
    "leave out a pod network that changes at the start": [{}, { result: ONCE, story: "probe m1 10.0.0.1" }],
  },
);

scenes(
  "A single measurement",
  async (run, { expected }) =>
    (
      await agreeOnce(run, {
        phase: 0,
        cells: expected,
        withinSeconds: 3,
        withQuorum: false,
        endsOnAbort: true,
      })
    ).passed,
  {},
  {
    "counts even if it ends late": [
      { takes: { probe: 2 }, probes: ["lost", "delivered"] },
      { result: true, seconds: 4.25 },
    ],
  },
);

const TIMED_OUT = { kind: "timed-out", why: "long", hint: "advice", brief: "timed out" } as const;
const lostOn = (...errors: [HostId, Unreachable][]) => ({ lostLogins: () => new Map(errors) });

scenes(
  "A gate whose hosts accept no login",
  asking({ withQuorum: true, lookAtCluster: async () => ["no pods"] }),
  {
    phases: [{ expected: [cell("m1"), cell("m2"), { ...cell("m3"), from: H2 }] }],
    probes: ["not-measured"],
    quorum: [BLIND],
  },
  {
    "says so once": [
      { ports: lostOn([H1, TIMED_OUT], [H2, TIMED_OUT]) },
      { result: [false, "cannot log in to `h1`, `h2` (SSH: timed out)"] },
    ],
    "tells a jump host from a host that is silent itself": [
      { ports: lostOn([H1, TIMED_OUT], [H2, { ...TIMED_OUT, jump: "h1" }]) },
      {
        result: [
          false,
          "cannot log in to `h1` (SSH: timed out)",
          "cannot log in to `h2` (SSH to the jump host `h1`: timed out)",
        ],
      },
    ],
    "does not blame a login for a probe that was sent": [
      { ports: lostOn([H1, TIMED_OUT]), probes: ["delivered"], quorum: [] },
      { result: [false, "no pods"] },
    ],
  },
);
