import { type Scene, scenes } from "../../../../test/rollout/scene.js";
import { BLIND, ILL, WELL } from "../../../../test/rollout/scene-parts.js";
import type { Heartbeats } from "../ports/ports.js";
import type { RunContext } from "../rounds/context.js";
import { RunLeft } from "../rounds/stopped.js";
import { messages } from "../wording/messages.js";
import { awaitHealth, awaitLastingHealth, inspectHealth } from "./health.js";

const UNHEALTHY = "The cluster is not healthy: ill";
const before = (isMeasured: boolean) => ({ kind: "health-before", isMeasured }) as const;
const noted = (isMeasured: boolean): Scene => ({
  health: [BLIND],
  entries: [{ kind: "note", what: "health-before", detail: "", data: before(isMeasured) }],
});

scenes(
  "The health before a run",
  inspectHealth,
  {},
  {
    "is noted": [{}, { notes: ["healthy"], data: [before(true)] }],
    "may be unknown": [{ health: [BLIND] }, { notes: ["not measured: blind"], data: [before(false)] }],
    "must not be bad": [{ health: [ILL] }, { result: UNHEALTHY }],
    "must include a measured quorum": [
      { health: [BLIND], quorum: [BLIND] },
      { result: messages.noQuorum(BLIND) },
    ],
  },
);

scenes(
  "The wait for health",
  (run) => awaitHealth(run, "forward"),
  { health: [ILL], policy: { healthTimeoutSeconds: 3 } },
  {
    "ends with the recovery": [{ health: [ILL, WELL] }, { seconds: 2 }],
    "ends at its limit": [{}, { result: UNHEALTHY, seconds: 3, countdown: [3, 1] }],
    "ends at an abort": [{ wish: "abort" }, { result: UNHEALTHY, seconds: 0 }],
    "can be left": [{ wish: "leave" }, { result: new RunLeft() }],
    "needs a measurement if there was one before": [noted(true), { result: messages.noHealth("blind") }],
    "needs none otherwise": [noted(false), {}],
    "accepts a healthy cluster that was measured before": [{ ...noted(true), health: [WELL] }, {}],
  },
);

scenes(
  "The wait for health in a rollback",
  (run) => awaitHealth(run, "back"),
  { policy: { healthTimeoutSeconds: 3 } },
  {
    "outlasts an abort": [{ wish: "abort", health: [ILL, WELL] }, { seconds: 2 }],
  },
);

const LAGGING = { kind: "healthy", lagSeconds: 5 } as const;

async function fromSecond100(run: RunContext): Promise<string | null> {
  await run.ports.clock.sleep(100_000);
  return awaitLastingHealth(run);
}

scenes(
  "The last health check",
  fromSecond100,
  {},
  {
    "does not wait without a lag": [{}, { story: "health, health", seconds: 100 }],
    "ends at once in an unhealthy cluster": [{ health: [ILL] }, { result: UNHEALTHY, story: "health" }],
    "notices a relapse": [{ health: [WELL, ILL] }, { result: UNHEALTHY }],
    "looks again after the lag": [
      { health: [LAGGING, LAGGING, ILL] },
      { result: UNHEALTHY, countdown: [5, 3, 1], seconds: 105 },
    ],
    "ends at an abort": [{ health: [LAGGING, LAGGING, ILL], wish: "abort" }, { seconds: 100 }],
    "can be left": [
      { health: [LAGGING], wish: "leave", wishFrom: 101 },
      { result: new RunLeft(), seconds: 102 },
    ],
  },
);

scenes(
  "The log watch",
  fromSecond100,
  { policy: { logWatchSeconds: 6 } },
  {
    "counts towards the lag": [
      { health: [LAGGING] },
      { story: "health, logs, logs-healthy, health", notes: ["nothing"], seconds: 106 },
    ],
    "only notes errors": [{ logs: [ILL] }, { notes: ["ill"] }],
    "waits for logs that may become readable": [{ logs: [BLIND] }, { notes: ["blind"], seconds: 106 }],
    "also waits where there are none": [
      { logs: [{ ...BLIND, isHopeless: true }] },
      { notes: ["blind"], seconds: 106 },
    ],
    "ends without a note at an abort": [{ wish: "abort" }, { notes: [], seconds: 100 }],
    "is cut short by a stop request": [
      { wish: "after-gate", wishFrom: 101 },
      { notes: [messages.watchCut(2, 6), "nothing"], seconds: 102 },
    ],
  },
);

const beat = (renewal: string): Heartbeats => ({
  renewals: new Map([["n1", renewal]]),
  pods: new Map(),
  starting: [],
});

scenes(
  "A cluster with heartbeats",
  fromSecond100,
  { health: [{ kind: "healthy", lagSeconds: 80 }], heartbeats: [beat("a"), beat("a"), beat("b")] },
  {
    "is checked before and after them": [{}, { seconds: 102, story: "health, health" }],
    "may have fallen ill meanwhile": [{ health: [WELL, ILL] }, { result: UNHEALTHY }],
    "gives a Lease one minute": [{ heartbeats: [beat("a")], health: [WELL] }, { seconds: 160 }],
    "then waits for the rest of the lag": [{ heartbeats: [beat("a")] }, { seconds: 180 }],
    "is not waited for after an abort": [{ wish: "abort" }, { seconds: 100 }],
    "is not waited for after a fix": [{ program: { fix: { keepsQuorum: false } } }, { seconds: 100 }],
    "has its logs read once by default": [
      { policy: { readsLogs: true } },
      { seconds: 102, story: "health, logs, logs-healthy, health" },
    ],
    "counts them towards the log watch": [{ policy: { logWatchSeconds: 10 } }, { seconds: 110 }],
    "lets a stop request end the wait for quiet logs": [
      { policy: { readsLogs: true }, logs: [ILL], wish: "after-gate" },
      { seconds: 102, notes: ["ill"] },
    ],
  },
);
