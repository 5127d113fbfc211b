import { scenes } from "../../../../test/rollout/scene.js";
import { ABORTED } from "./halt.js";
import { waitForAll } from "./keep-trying.js";
import { RunLeft } from "./stopped.js";

const never = async () => ["a", "b."];
const GAVE_UP = { result: "a; b; gave up after 3 s", countdown: [3, 1], seconds: 3 };

scenes(
  "A wait on the way forward",
  (run) => waitForAll(run, "forward", never, 3),
  {},
  {
    "tries every 2 s until its limit": [{}, GAVE_UP],
    "ends at an abort": [{ wish: "abort" }, { result: ABORTED.why }],
    "tries once after a stop request": [{ wish: "after-gate" }, { result: "a; b.", seconds: 0 }],
  },
);

scenes(
  "A wait during rollback",
  (run) => waitForAll(run, "back", never, 3),
  {},
  {
    "outlasts an abort": [{ wish: "abort" }, GAVE_UP],
    "outlasts a stop request": [{ wish: "after-gate" }, GAVE_UP],
    "can be left": [{ wish: "leave" }, { result: new RunLeft() }],
  },
);
