import { scenes } from "../../../../test/rollout/scene.js";
import { confirmed, exit, LOST, REFUSED, TAKEN } from "../../../../test/rollout/scene-parts.js";
import { findChange } from "./find-change.js";
import { TakenOver } from "./stopped.js";

scenes(
  "The search for outside changes",
  (run) => findChange(run, "r-p2"),
  { past: `${confirmed(1)}, arm p2, switch p2 h1:unknown h2` },
  {
    "asks only the hosts that applied the record": [{}, { requests: "h2 switch p2" }],
    "reports a refusal": [
      { answers: { h2: [REFUSED] } },
      { result: "`h2` is no longer in the applied state: no" },
    ],
    "ignores a busy host": [{ answers: { h2: [exit(3, "reason busy\n")] } }, {}],
    "ignores a silent host": [{ answers: { h2: [LOST] } }, {}],
    "stops at a takeover": [{ answers: { h2: [TAKEN] } }, { result: new TakenOver("r@c9") }],
  },
);
