import { scenes } from "../../../../test/rollout/scene.js";
import { batch, DOWN, H1, move, stay } from "../../../../test/rollout/scene-parts.js";
import { ABORTED } from "../rounds/halt.js";
import type { NodeRestart } from "../terms/cluster-batch.js";
import { settleAfterStop } from "./after-stop.js";
import { say } from "./messages.js";

const starting = (...restarts: NodeRestart[]) => ({ starts: [batch(restarts)] });
const SILENT = "cannot query `h1`: down; gave up after 0 s";

scenes(
  "The start after a full stop",
  (run) => settleAfterStop(run, "after"),
  { program: starting(move("h1")), answers: { nodes: [""] } },
  {
    "checks the nodes, and then their pods": [
      {},
      {
        requests: "h1 started, h1 nodes, h1 node rke2-server, h1 nodes, h1 nodes, h1 pods",
        journal: "no-node",
      },
    ],
    "leaves the pods if no node has moved": [
      { program: starting(stay("h1")) },
      { requests: "h1 started, h1 nodes, h1 node rke2-server" },
    ],
    "only notes pods that stay": [
      { program: { starts: [batch([move("h1"), stay("h2")], ["h1", "h2"])] }, answers: { pods: [DOWN] } },
      { journal: "no-node, no-node, pods-left" },
    ],
    "needs its nodes": [{ answers: { node: [DOWN] } }, { result: SILENT }],
    "needs their second restart": [
      { program: starting(move("h1", "k3s")), answers: { restart: [DOWN] } },
      { result: say.notRestartedAgain([H1], SILENT) },
    ],
    "ends at an abort": [{ wish: "abort" }, { result: ABORTED.why }],
  },
);

scenes(
  "The start after the rollback of a full stop",
  (run) => settleAfterStop(run, "before"),
  { program: starting(move("h1")) },
  { "outlasts an abort": [{ wish: "abort" }, {}] },
);
