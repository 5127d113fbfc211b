import { expect } from "vitest";
import { scenes } from "../../../../test/rollout/scene.js";
import { batch, DOWN, node, WAITING } from "../../../../test/rollout/scene-parts.js";
import { inspectBatches } from "./inspect-batches.js";

const phases = [{ turns: [{ ...batch([], ["h1", "h2"]), virtualAddress: "vip" }] }];

scenes(
  "After a phase, the virtual address",
  (run, phase) => inspectBatches(run, phase, "after"),
  { phases },
  {
    "is on one server": [{ answers: { "h2 holds vip": ["held\n"] } }, { result: [] }],
    "must not be missing": [{}, { result: ["no server has the virtual address `vip`"] }],
    "must not be on two": [
      { answers: { holds: ["held\n"] } },
      { result: [expect.stringMatching(/^`h1` and `h2` hold the virtual address `vip` at the same time/)] },
    ],
    "may be on a silent server too": [
      { answers: { "h1 holds": [DOWN], holds: ["held\n"] } },
      { result: ["cannot query `h1`: down"] },
    ],
  },
);

scenes(
  "In a rollback, the virtual address",
  (run, phase) => inspectBatches(run, phase, "before"),
  { phases },
  { "may be anywhere": [{}, { result: [] }] },
);

scenes(
  "After a phase, a drained node that a pod waits for",
  (run, phase) => inspectBatches(run, phase, "after"),
  {
    phases: [{ turns: [batch()] }],
    past: "cordoning",
    answers: { nodes: [node("h1", { mark: "r" })], "pods-on": [WAITING] },
  },
  {
    "is uncordoned": [{}, { result: [], journal: "uncordoned" }],
    "stays cordoned until the cluster has arrived": [
      { phases },
      { result: [expect.any(String)], journal: "" },
    ],
  },
);
