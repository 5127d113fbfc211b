import { expect } from "vitest";
import { scenes } from "../../../../test/rollout/scene.js";
import {
  AT_SWITCH,
  batch,
  confirmed,
  DOWN,
  FAILED,
  HANDWORK,
  stay,
} from "../../../../test/rollout/scene-parts.js";
import { say } from "../cluster/messages.js";
import { messages } from "../wording/messages.js";
import { leavePhase } from "./leave-phase.js";
import { noTrouble } from "./rollback.js";

const turns = [batch([stay("h1"), stay("h2")])];
const BACK = "revert p1, flush";
const ports = { quorums: { findFaults: async () => [], findNeeded: async () => ["used"] } };

scenes(
  "Leaving a phase",
  (run) => leavePhase(run, 1, noTrouble()),
  { past: confirmed(1) },
  {
    "only rolls it back if no node restarts": [{}, { journal: BACK }],
    "does nothing if the program lacks it": [{ phases: [{ number: 2 }] }, { journal: "" }],
    "needs the operator at the switch": [
      { phases: [{ steps: AT_SWITCH }], operator: [false] },
      { result: messages.notReadyAtSwitch(1), journal: "asked-if-ready-1" },
    ],
    "waits until corosync has left its addresses": [
      { ports },
      { result: say.notTakenBack(1, say.moveBack(["used"])) },
    ],
    "needs neither before its confirmation": [
      { ports, phases: [{ steps: AT_SWITCH }], past: "arm p1" },
      { journal: "revert p1" },
    ],
    "undoes manual steps last": [
      { phases: [{ handwork: HANDWORK }], past: `by-hand-done-1, ${confirmed(1)}` },
      { journal: `${BACK}, asked-by-hand-back-1, by-hand-undone-1` },
    ],
    "does not undo them twice": [
      { phases: [{ handwork: HANDWORK }], past: "by-hand-done-1, by-hand-undone-1" },
      { journal: "" },
    ],
    "notes that the cluster is as before": [
      { phases: [{ turns: [batch()] }] },
      { journal: `${BACK}, cluster-on-way-back-1` },
    ],
    "does not check that twice": [{ phases: [{ turns }], past: "cluster-on-way-back-1" }, { requests: "" }],
    "stops if the cluster is not as before": [
      { phases: [{ turns: [batch()] }], answers: { node: [DOWN] } },
      { result: say.notAsBefore(1, "cannot query `h1`: down; gave up after 0 s"), journal: BACK },
    ],
    "uses the restarts of the rollback": [
      { phases: [{ turns: [{ ...batch([stay("h1")]), restartsBack: [stay("h2")] }] }] },
      { story: expect.stringMatching(/^quorum -h2, /) },
    ],
    "stops at a server that has not rolled back": [
      { phases: [{ turns }], answers: { revert: [FAILED] } },
      { result: messages.notAllBack(1) },
    ],
    "stops at such a host that is no node": [
      { phases: [{ turns: [batch([stay("h1")])] }], answers: { "h2 revert": [FAILED] } },
      { result: messages.notAllBack(1) },
    ],
    "goes on without such an agent": [
      { phases: [{ turns }, { turns: [batch()] }], answers: { "h2 revert": [FAILED] } },
      {
        requests: "h1 revert p1, h2 revert p1, h1 flush, h2 flush, h1 started, h1 nodes, h1 node rke2-server",
      },
    ],
  },
);
