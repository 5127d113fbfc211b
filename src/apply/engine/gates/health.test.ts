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
      { story: "health, logs, logs, logs-healthy, health", notes: ["nothing"], seconds: 106 },
    ],
    "only notes errors": [{ logs: [WELL, ILL] }, { notes: ["ill"] }],
    "waits for logs that may become readable": [{ logs: [BLIND] }, { notes: ["blind"], seconds: 106 }],
    "does not wait for others": [
      { logs: [{ ...BLIND, isHopeless: true }, WELL] },
      { notes: ["blind"], seconds: 100 },
    ],
    "ends without a note at an abort": [{ wish: "abort" }, { notes: [], seconds: 100 }],
    "is cut short by a stop request": [
      { wish: "after-gate", wishFrom: 101 },
      { notes: [messages.watchCut(2, 6), "nothing"], seconds: 102 },
    ],
  },
);

const beat = (renewals: string, failed: Record<string, number> = {}, probeSeconds = 2): Heartbeats => ({
  renewals: [...renewals],
  failedProbes: new Map(Object.entries(failed)),
  probeSeconds,
});
const loaded = (what: string) => ({ kind: "unhealthy", what: [what], isOnlyLoad: true }) as const;
const SLOW = { seconds: 180 };
const policy = { logWatchSeconds: 10 };

scenes(
  "A light change",
  fromSecond100,
  {
    program: { light: { endsWatchEarly: true } },
    health: [{ kind: "healthy", lagSeconds: 80 }],
    heartbeats: [beat("aa"), beat("bb")],
  },
  {
    "ends when all probes have run and all Leases are renewed": [
      { heartbeats: [beat("aa"), beat("ba"), beat("bb")] },
      { seconds: 104, story: "health" },
    ],
    "ends at once without Kubernetes": [{ heartbeats: [beat("")] }, { seconds: 100 }],
    "ignores old failures of probes": [
      { heartbeats: [beat("a", { p: 1 }), beat("b", { p: 1 })] },
      { seconds: 103 },
    ],
    "waits for the lag after a new failure": [
      { heartbeats: [beat("a", { p: 1 }), beat("b", { p: 1, q: 1 })] },
      SLOW,
    ],
    "waits for the lag without heartbeats": [{ heartbeats: [null] }, SLOW],
    "waits for the lag if they get lost": [{ heartbeats: [beat("a"), null] }, SLOW],
    "waits for the lag if probes take a minute": [{ heartbeats: [beat("a", {}, 60), beat("b")] }, SLOW],
    "gives a Lease one minute": [
      { heartbeats: [beat("a")], health: [WELL] },
      { seconds: 160, story: "health, health" },
    ],
    "is the only kind that relies on heartbeats": [{ program: {} }, SLOW],
    "does not trust heartbeats after an abort": [
      { wish: "abort" },
      { seconds: 100, story: "health, health" },
    ],
    "does not watch clean logs": [{ policy }, { seconds: 103, story: "health, logs, logs-healthy" }],
    "watches logs with errors, and then checks again": [
      { policy, logs: [ILL] },
      { seconds: 110, story: "health, logs, logs, logs-unhealthy, health" },
    ],
    "ends the watch when complaints about load have stopped": [
      { policy: { logWatchSeconds: 60 }, logs: [loaded("2 lines")] },
      { seconds: 113, story: "health, logs, logs, logs-unhealthy, health" },
    ],
    "watches in full if they go on": [
      { policy: { logWatchSeconds: 60 }, logs: [loaded("2 lines"), loaded("3 lines")] },
      { seconds: 160, notes: ["3 lines"] },
    ],
    "checks again after an aborted watch": [
      { policy, logs: [ILL], wish: "abort", wishFrom: "logs" },
      { story: "health, logs, health" },
    ],
    "watches as long as the operator said": [
      { policy, program: { light: { endsWatchEarly: false } } },
      { seconds: 110 },
    ],
    "watches clean logs without heartbeats": [
      { policy, heartbeats: [null], health: [WELL] },
      { seconds: 110 },
    ],
  },
);
