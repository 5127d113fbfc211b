import { type Scene, scenes } from "../../../../test/rollout/scene.js";
import { applied, H1, REFUSED } from "../../../../test/rollout/scene-parts.js";
import { messages } from "../wording/messages.js";
import { ABORTED, halt } from "./halt.js";
import { extendInTime, waitForOperator } from "./people.js";
import { RunLeft } from "./stopped.js";

const ARMED: Scene = { past: applied("p1"), timers: { "p1 h1": 60, "p1 h2": 60 } };
const HALF = { "p1 h1": 60, "p1 h2": 30 };
const NOT_EXTENDED = halt("Cannot extend the rollback timer on `h2`: no");

scenes(
  "The wait for the operator",
  async (run, phase) => {
    await run.ports.clock.sleep(1000);
    const ask = async (withinMs: number) => (await run.ports.control.mayGoOn(H1)) && withinMs === 600_000;
    return waitForOperator(run, { phase, record: "r-p1", steps: phase.steps }, { for: "you", ask });
  },
  ARMED,
  {
    "counts down from ten deadlines until the answer": [
      { takes: { operator: 1.2 } },
      { result: "yes", countdown: [600, 600, 599], seconds: 2.2, requests: "" },
    ],
    "passes on a no": [{ operator: [false] }, { result: "no" }],
    "ends after ten deadlines": [
      { takes: { operator: 99 }, policy: { deadlineSeconds: 0.2 } },
      { result: halt("The question was not answered within 2 s"), seconds: 3 },
    ],
    "ends at an abort": [
      { takes: { operator: 9 }, wish: "abort" },
      { result: ABORTED, seconds: 1 },
    ],
    "prefers an abort that comes with the answer": [
      { takes: { operator: 0.2 }, wish: "abort", wishFrom: 1.1 },
      { result: ABORTED },
    ],
    "can be left": [{ wish: "leave" }, { result: new RunLeft() }],
    "looks at the hosts every 5 s": [
      { takes: { operator: 9 } },
      { result: "yes", requests: "h1 switch p1, h2 switch p1" },
    ],
    "ends if a host has changed": [
      { takes: { operator: 9 }, answers: { "h2 switch": [REFUSED] } },
      { result: halt("`h2` is no longer in the applied state: no"), seconds: 6 },
    ],
    "ends if a timer cannot be extended": [
      { timers: HALF, answers: { "h2 extend": [REFUSED] } },
      { result: NOT_EXTENDED },
    ],
  },
);

scenes(
  "Rollback timers",
  (run, phase) => extendInTime(run, { phase, record: "r-p1", steps: phase.steps }),
  { past: `${applied("services")}, ${applied("p1")}`, timers: HALF },
  {
    "are left alone in their first half": [{ timers: { "p1 h1": 31 } }, { journal: "" }],
    "are extended when the first is half over": [
      {},
      { requests: "h1 extend p1 60, h2 extend p1 60, h1 extend services 240, h2 extend services 240" },
    ],
    "are extended if their time is unknown": [{ timers: {} }, { journal: "extend p1, extend services" }],
    "halt the run if services may have started": [
      { answers: { "h2 extend services": [REFUSED] } },
      { result: halt(messages.servicesStarted(["h2"])) },
    ],
  },
);
