import { expect } from "vitest";
import { nameTarget } from "#model/probes/index.js";
import { scenes } from "../../../../test/rollout/scene.js";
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
  H2,
  HANDWORK,
  ILL,
  stay,
  step,
  WELL,
} from "../../../../test/rollout/scene-parts.js";
import type { RunEvent } from "../ports/run-event.js";
import type { RunContext } from "../rounds/context.js";
import { ABORTED, halt } from "../rounds/halt.js";
import { messages } from "../wording/messages.js";
import { rollbackSteps } from "./rollback-steps.js";

const fail = (run: RunContext) => rollbackSteps(run, halt("Why"));
const result = { kind: "rolled-back", why: "Why" };
const incomplete = (why: string, ...hosts: string[]) => ({ kind: "rollback-incomplete", why, hosts });
const stuck = (what: string, ...hosts: string[]) =>
  incomplete(messages.backIncomplete("Why", what), ...hosts);
const UNREACHED = "`h1` cannot reach `m0`";
const DIFFERS = incomplete(messages.backDiffers("Why", [UNREACHED]), "h1");
const SILENT = { kind: "unknown", why: messages.backUnknown("Why", ["h2"]), hosts: [H2] };
const UNTOUCHED = { kind: "refused", why: "Why", hint: messages.nothingChangedHint() };
const MEASURED = "probe m0, matrix-after-take-back";
const HOLDER = cell(nameTarget("holder", "10.0.0.9"));
const ELECTED = { program: { baseline: [cell("m0"), HOLDER] } };
const STARTED = "revert services, release services";

scenes(
  "A rollback",
  fail,
  { past: `claim, ${confirmed(1)}`, phases: [{ gate: gate(2) }] },
  {
    "decides, reverts, measures and frees the hosts": [
      {},
      {
        result,
        story: `decision 1 take-back, revert p1, flush, hook reverted, ${MEASURED}, health, release p1, unclaim, end rolled-back`,
      },
    ],
    "repeats no finished work": [
      { past: "arm p1, decision 1 take-back, revert p1, release p1 h1" },
      { result, journal: "matrix-after-take-back, release p1 h2, end rolled-back" },
    ],
    "is a refusal if nothing has changed": [
      { past: "claim" },
      { result: UNTOUCHED, story: "unclaim, end refused" },
    ],
    "notes nodes that stay cordoned": [
      {
        past: "cordoning",
        policy: { drains: true },
        phases: [{ turns: [batch([stay("h1")])] }],
        answers: { nodes: [DOWN] },
      },
      { result: UNTOUCHED, journal: "pods-left, end refused" },
    ],
    "starts services after the measurement": [
      { past: "arm services" },
      { result, story: `${MEASURED}, ${STARTED}, health, end rolled-back` },
    ],
    "starts them before it if the pod network needs them": [
      { past: "arm services", program: { starts: [] } },
      { result, story: `${STARTED}, ${MEASURED}, health, end rolled-back` },
    ],
    "is unknown if they do not start": [
      { past: "arm services", answers: { "h2 revert": [FAILED] } },
      { result: { kind: "unknown", why: messages.servicesLeft(["h2"]), hosts: [H2] } },
    ],
    "starts them even if it cannot go on": [
      { past: `arm services, ${confirmed(1)}`, phases: [{ steps: AT_SWITCH }], operator: [false] },
      {
        result: stuck(messages.notReadyAtSwitch(1)),
        journal: `decision 1 take-back, asked-if-ready-1, ${STARTED}, end rollback-incomplete`,
      },
    ],
    "keeps its hosts if the network does not recover": [
      { probes: ["lost"], policy: { healthTimeoutSeconds: 5 } },
      {
        result: DIFFERS,
        seconds: 2,
        journal: "decision 1 take-back, revert p1, flush, matrix-after-take-back, end rollback-incomplete",
      },
    ],
    "waits for a failover once the cluster is healthy": [
      { ...ELECTED, probes: ["delivered", "lost", "delivered"] },
      {
        result,
        story: `decision 1 take-back, revert p1, flush, hook reverted, ${MEASURED}, health, ${`probe ${HOLDER.to} repeated, `.repeat(3)}release p1, unclaim, end rolled-back`,
      },
    ],
    "is incomplete if an address has no single holder at its end": [
      { ...ELECTED, probes: ["delivered", "lost"] },
      { result: expect.objectContaining({ kind: "rollback-incomplete" }), seconds: 72 },
    ],
    "is not hurried by a short gate timeout": [
      { probes: ["lost"], policy: { healthTimeoutSeconds: 5, gateSeconds: 2 } },
      { result: DIFFERS, seconds: 5 },
    ],
    "is not hurried by an abort": [
      {
        probes: ["lost", "delivered"],
        health: [ILL, WELL],
        policy: { healthTimeoutSeconds: 5 },
        wish: "abort",
        wishFrom: "flush",
      },
      { result, seconds: 2.25 },
    ],
    "is unknown without a measurement": [
      { probes: ["not-measured"] },
      {
        result: {
          kind: "unknown",
          why: messages.backUnmeasured("Why", ["`h1` could not test `m0`"]),
          hosts: [H1],
        },
      },
    ],
    "is incomplete if any probe is lost": [
      {
        program: { baseline: [cell("m0"), cell("m0", "delivered", "h2")] },
        ports: { measure: async () => [{ cell: cell("m0"), observed: "lost", why: "" }] },
      },
      { result: incomplete(expect.stringContaining(UNREACHED), "h1", "h2") },
    ],
    "does not wait for the network after a failure": [
      { probes: ["lost"], answers: { revert: [FAILED] } },
      { result: stuck("`h1`, `h2` did not roll back: broken", "h1", "h2"), seconds: 0 },
    ],
    "does not wait for it with a silent host": [
      { probes: ["lost"], answers: { "h2 revert": [DOWN] } },
      { result: SILENT, seconds: 0 },
    ],
    "needs a healthy cluster": [
      { health: [ILL] },
      { result: incomplete("Why. The network is restored. The cluster is not healthy: ill") },
    ],
    "is complete once manual steps are undone": [
      { past: "by-hand-done-1", phases: [{ handwork: HANDWORK }] },
      { result },
    ],
    "names a device whose steps are not undone": [
      { past: "by-hand-done-1", phases: [{ handwork: HANDWORK }], operator: [false] },
      { result: stuck("`nas` did not roll back: the manual rollback was not confirmed (Undo.)", "nas") },
    ],
  },
);

const kept = (phases: number) => ({ kind: "kept", phases, why: "Why" });
const aborted = { kind: "rolled-back", why: ABORTED.why };

scenes(
  "A rollback that keeps confirmed phases",
  fail,
  {
    policy: { onFailure: "keep-confirmed" },
    phases: [{ steps: [step("h1")] }, { gate: gate(2) }],
    past: `claim, ${confirmed(1)}, arm p2`,
  },
  {
    "reverts the open one": [
      {},
      {
        result: kept(1),
        story:
          "decision 2 take-back, revert p2, hook reverted, probe m1, matrix-after-take-back, health, release p2, unclaim, end kept",
      },
    ],
    "has the patience of that phase": [{ probes: ["lost", "delivered"] }, { result: kept(1) }],
    "measures nothing if all stay": [
      { past: confirmed(1, 2) },
      { result: kept(2), story: "health, end kept" },
    ],
    "reverts one that not all hosts have confirmed": [
      { past: `${confirmed(1)}, arm p2, decision 2 confirm, confirm p2 h1` },
      { result: kept(1) },
    ],
    "reverts all after one that is being rolled back": [
      { past: `${confirmed(1, 2)}, decision 1 take-back` },
      { result },
    ],
    "keeps none after an abort": [
      { wish: "abort" },
      {
        result: aborted,
        data: [{ kind: "take-all-back", isAsked: false }],
        journal: expect.stringMatching(/^take-all-back/),
      },
    ],
    "follows a late abort without waiting for the cluster": [
      { wish: "abort", wishFrom: "health", health: [ILL, WELL], policy: { healthTimeoutSeconds: 5 } },
      { result: aborted, seconds: 0 },
    ],
    "says what stays in an unhealthy cluster": [
      { health: [ILL] },
      {
        result: incomplete(
          "Why. 1 confirmed phase was kept (`apply --on-failure keep-confirmed`). The cluster is not healthy: ill",
        ),
      },
    ],
  },
);

const ONCE = messages.agreed(1);
const program = { strategy: "rolling-stop" } as const;
const past = confirmed(1, 2, 3);

scenes(
  "Between phases, a rollback",
  fail,
  { phases: [{}, {}, {}], past },
  {
    "measures each earlier state": [
      { past: confirmed(1, 2) },
      {
        result,
        notes: [ONCE, ONCE],
        story: `decision 2 take-back, decision 1 take-back, revert p2, flush, hook reverted, probe m1, matrix-on-way-back-2, revert p1, flush, hook reverted, ${MEASURED}, health, release p1, release p2, end rolled-back`,
      },
    ],
    "waits 10 s for the network only once, even after an abort": [
      { probes: ["lost"], wish: "abort", wishFrom: "flush" },
      {
        result: DIFFERS,
        seconds: 10,
        notes: [
          messages.backGoesOn(3, ["`h1` cannot reach `m2`"]),
          messages.backGoesOn(2, ["`h1` cannot reach `m1`"]),
          UNREACHED,
        ],
      },
    ],
    "still waits after a state that agreed": [
      { probes: ["delivered", "lost"] },
      { result: DIFFERS, seconds: 10 },
    ],
    "does not wait if hosts are not restored": [
      { probes: ["lost"], answers: { "h1 revert": [FAILED], "h2 revert": [DOWN] } },
      { result: stuck("`h1` did not roll back: broken", "h1"), seconds: 0 },
    ],
    "waits for stopped nodes only once": [
      { program, health: [ILL], probes: ["lost"], policy: { healthTimeoutSeconds: 3 } },
      { result: DIFFERS, seconds: 3 },
    ],
    "skips a state that an earlier controller has passed": [
      { past: `${past}, revert p3, revert p2 h1` },
      { result, notes: [ONCE, ONCE] },
    ],
    "still notes an unhealthy cluster there": [
      { program, past: `${past}, revert p3, revert p2 h1`, health: [ILL, WELL] },
      { result, notes: [messages.backGoesOn(3, [messages.unhealthy(["ill"])]), ONCE, ONCE] },
    ],
    "is not misled by an attempt that was repeated": [
      { past: `arm p1-r1, revert p1-r1, ${past}` },
      { result, notes: [ONCE, ONCE, ONCE] },
    ],
    "does not repeat a flush that failed": [
      { answers: { "h2 flush": [DOWN] } },
      { result, notes: [messages.notFlushed("h2", DOWN), ONCE, ONCE, ONCE] },
    ],
  },
);

scenes(
  "The measurements of a rollback",
  (run) => {
    const phases: number[] = [];
    const emit = (event: RunEvent) => event.kind === "gate" && phases.push(event.phase);
    return fail({ ...run, ports: { ...run.ports, emit } }).then(() => phases);
  },
  { phases: [{}, {}, {}] },
  {
    "count down to the baseline": [
      { past: `${applied("services")}, revert services, ${past}` },
      { result: [2, 1, 0] },
    ],
  },
);
