import { scenes } from "../../../../test/rollout/scene.js";
import { askForIt } from "./ask-by-hand.js";
import { RunLeft } from "./stopped.js";

const QUESTION = { phase: 2, way: "there", steps: ["Do."], differs: [] } as const;

scenes(
  "A request for manual steps",
  (run) => askForIt(run, QUESTION),
  {},
  {
    "is journaled with who answered": [
      { ports: { by: "ops" }, takes: { operator: 1.2 } },
      {
        result: true,
        journal: "asked-by-hand-there-2, by-hand-done-2",
        notes: ["Manual steps for phase 2:\n  Do.", "ops"],
        countdown: [86_400, 86_400, 86_399],
      },
    ],
    "may be declined": [{ operator: [false] }, { result: false, journal: "asked-by-hand-there-2" }],
    "is declined if there is no way to ask": [
      {
        ports: { control: { wish: () => "go-on", mayGoOn: async () => true, isConfirmed: async () => true } },
      },
      { result: false },
    ],
    "ends at an abort": [{ wish: "abort" }, { result: false }],
    "can be left": [{ wish: "leave" }, { result: new RunLeft() }],
    "keeps services stopped, once in half a deadline": [
      { past: "arm services h1", policy: { deadlineSeconds: 4 }, takes: { operator: 6.2 } },
      {
        result: true,
        requests: "h1 extend services 128, h1 extend services 128",
        timers: { "services h1": [133, 133] },
      },
    ],
  },
);

scenes(
  "A request that is not answered",
  (run) => {
    const { clock } = run.ports;
    const hourly = {
      now: () => "",
      monotonicMs: () => clock.monotonicMs(),
      sleep: () => clock.sleep(3_600_000),
    };
    return askForIt({ ...run, ports: { ...run.ports, clock: hourly } }, QUESTION);
  },
  {},
  { "ends after a day": [{ takes: { operator: 100_000 } }, { result: false, seconds: 86_400 }] },
);

scenes(
  "A request to undo manual steps",
  (run) => askForIt(run, { ...QUESTION, way: "back", steps: [] }),
  {},
  {
    "outlasts an abort": [
      { wish: "abort" },
      {
        result: true,
        journal: "asked-by-hand-back-2, by-hand-undone-2",
        notes: [
          "Undo the manual steps of phase 2:\n  Restore the device's previous settings; the plan has no rollback steps for it.",
          "",
        ],
      },
    ],
  },
);
