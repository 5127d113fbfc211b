import { scenes } from "../../../../test/rollout/scene.js";
import { H1, H2, REFUSED, status } from "../../../../test/rollout/scene-parts.js";
import { extendTimers, waitForRollbackTimers } from "./rollback-timers.js";
import { hostsWith } from "./round.js";
import { RunLeft } from "./stopped.js";

scenes(
  "The wait for rollback timers",
  (run) => waitForRollbackTimers(run, "r-p1", [H1, H2], async () => []),
  { answers: { status: [{ kind: "unreachable", why: "no route" }] } },
  {
    "lasts 2 s beyond the last one": [
      { timers: { "p1 h1": 0, "p1 h2": 1.2 } },
      { result: [H1, H2], seconds: 3.2, countdown: [3, 2, 1, 0] },
    ],
    "gives an unknown one its full time": [{ timers: { "p1 h1": 1 } }, { result: [H1, H2], seconds: 62 }],
    "ends once the hosts answer again": [
      { answers: { status: [{ kind: "unreachable", why: "no route" }, status([])] } },
      { result: [], seconds: 20, requests: "h1 status, h2 status, h1 status" },
    ],
    "goes on for a host that stays silent": [
      { timers: { "p1 h2": 30 }, answers: { "h1 status": [status([])] } },
      { result: [H2], seconds: 32 },
    ],
    "can be left": [{ wish: "leave" }, { result: new RunLeft() }],
  },
);

scenes(
  "An extension",
  async (run) => hostsWith(await extendTimers(run, "r-p1", [H1, H2], 50), ["done"]),
  {},
  {
    "counts from between request and answer, where it succeeds": [
      { timers: { "p1 h2": 9 }, takes: { extend: 1 }, answers: { h2: [REFUSED] } },
      { result: [H1], timers: { "p1 h1": [50, 51], "p1 h2": [9, 9] } },
    ],
  },
);
