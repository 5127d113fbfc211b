import { expect } from "vitest";
import { scenes } from "../../../../test/rollout/scene.js";
import { applied, H1, H2 } from "../../../../test/rollout/scene-parts.js";
import type { RunEvent } from "../ports/run-event.js";
import { messages } from "../wording/messages.js";
import { armedHosts, note, secondsToFirst, speakTo, standingOf } from "./context.js";
import { RunLeft } from "./stopped.js";

scenes(
  "The armed hosts, 10 s later,",
  async (run) => {
    await run.ports.clock.sleep(10_000);
    return armedHosts(run).map(({ host, secondsLeft }) => `${host} ${secondsLeft}`);
  },
  { past: applied("p1") },
  {
    "have their time left, or all of it if that is unknown": [
      { timers: { "p1 h1": 25 } },
      { result: ["h1 15", "h2 60"] },
    ],
    "do not include one whose timer has fired": [{ timers: { "p1 h1": 10 } }, { result: ["h2 60"] }],
    "do not include a confirmed one": [{ past: "arm p1, confirm p1 h1 h2:unknown" }, { result: ["h2 60"] }],
  },
);

scenes(
  "The time to the first timer, 10 s later,",
  async (run) => {
    await run.ports.clock.sleep(10_000);
    return secondsToFirst(run, "r-p1", [H1, H2]);
  },
  {},
  {
    "is the shortest": [{ timers: { "p1 h1": 25, "p1 h2": 12 } }, { result: 2 }],
    "is never negative": [{ timers: { "p1 h1": 5 } }, { result: 0 }],
    "is unknown without a timer of that record": [{ timers: { "p2 h1": 25 } }, { result: null }],
  },
);

scenes(
  "A host that is still working",
  (run) => speakTo(run, H2).onWork?.(4000),
  {},
  {
    "is shown": [{}, { events: [{ kind: "waiting", for: messages.work("h2"), secondsLeft: 4 }] }],
    "can be left": [{ wish: "leave" }, { result: new RunLeft() }],
    "must belong to the run": [
      { program: { hosts: [H1] } },
      { result: new Error("h2 is not among the hosts of run r") },
    ],
  },
);

const FORGETFUL = { journal: { entries: () => [], append: async () => {} } };

scenes(
  "A note",
  async (run) => {
    const heard: RunEvent[] = [];
    await note({ ...run, ports: { ...run.ports, emit: (event) => heard.push(event) } }, "asked", "text");
    return heard;
  },
  {},
  {
    "is shown once it is stored": [
      {},
      { result: [{ kind: "journal", entry: expect.objectContaining({ seq: 2, detail: "text" }) }] },
    ],
    "is not shown unless the journal has it": [{ ports: FORGETFUL }, { result: [] }],
    "ends the work for good if it cannot be stored": [
      { room: 0 },
      {
        result: expect.objectContaining({
          code: "journal-lost",
          canRetry: false,
          message: "the journal cannot be written: disk full",
        }),
      },
    ],
  },
);

scenes(
  "The standing of a run",
  standingOf,
  {},
  {
    "needs a journal": [
      { ports: FORGETFUL },
      { result: new Error("the journal of an active run has no first entry") },
    ],
  },
);
