import { scenes } from "../../../../test/rollout/scene.js";
import { H1, H2, REFUSED } from "../../../../test/rollout/scene-parts.js";
import { extendTimers, waitForRollbackTimers } from "./rollback-timers.js";
import { hostsWith } from "./round.js";
import { RunLeft } from "./stopped.js";

scenes(
  "The wait for rollback timers",
  (run) => waitForRollbackTimers(run, "r-p1", [H1, H2]),
  {},
  {
    "lasts 2 s beyond the last one": [
      { timers: { "p1 h1": 0, "p1 h2": 1.2 } },
      { seconds: 3.2, countdown: [3, 2, 1, 0] },
    ],
    "gives an unknown one its full time": [{ timers: { "p1 h1": 1 } }, { seconds: 62 }],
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
