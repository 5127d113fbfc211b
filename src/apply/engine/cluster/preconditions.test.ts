import { scenes } from "../../../../test/rollout/scene.js";
import {
  batch,
  DOWN,
  H2,
  move,
  node,
  pod,
  REFUSED,
  stay,
  step,
} from "../../../../test/rollout/scene-parts.js";
import { say } from "./messages.js";
import { findObstacle, findSilentNode } from "./preconditions.js";

const turns = [batch([move("h1")])];
const STATED = { node: ["unit active\nnode-ip 10.0.0.1"] };
const NOT_WRITTEN = say.statedAddress(move("h1"), ["10.0.0.1"]);
const SILENT = say.notWhole(["cannot query `h1`: down"]);
const writing = (host: string, command: string) => [
  { turns },
  { steps: [step(host, { forward: [["ip"], [command]] }), step("h2")] },
];
const KUBEADM = [{ steps: [step("h1"), step("h2", { forward: [["ip"], ["kubeadm-move", "a", "b"]] })] }];
const alive = (lease: number) => `${node("h1", { internal: "10.0.0.1" })}lease\th1\t${lease}\n`;

scenes(
  "A run with restarts",
  findObstacle,
  { phases: [{}, { turns }] },
  {
    "needs its servers": [{ answers: { node: [DOWN, "unit active"] } }, { result: SILENT }],
    "needs them before a full stop too": [
      { phases: [{}], program: { starts: turns }, answers: { node: [DOWN] } },
      { result: SILENT },
    ],
    "notes the pods that use a node's address": [
      { answers: { nodes: [alive(1), alive(2)], pods: [pod("a", { hostNetwork: "true" }) + pod("b")] } },
      { data: [{ kind: "pods-seen", node: "h1", at: "start", uids: ["a"] }] },
    ],
    "checks each node with its own cluster": [
      { phases: [{ turns: [batch(), batch([], ["h2"])] }, { turns: [batch([stay("h2")], ["h2"])] }] },
      { requests: "h1 node k3s, h2 node rke2-server, h2 started, h2 nodes" },
    ],
    "must know whether a node states its address": [
      { answers: { node: ["unit active", DOWN] } },
      { result: SILENT },
    ],
    "must write a stated address": [
      { phases: [{ turns: [batch([move("h2"), move("h1")])] }], answers: { "h1 node": STATED.node } },
      { result: NOT_WRITTEN },
    ],
    "may write it to a file": [{ answers: STATED, phases: writing("h1", "node-files") }, {}],
    "may write it to the unit": [{ answers: STATED, phases: writing("h1", "node-unit") }, {}],
    "must write it on that host": [
      { answers: STATED, phases: writing("h2", "node-files") },
      { result: NOT_WRITTEN },
    ],
    "does not write it by a restart": [
      { answers: STATED, phases: writing("h1", "node-restart") },
      { result: NOT_WRITTEN },
    ],
    "leaves that to kubeadm's move": [
      { answers: STATED, phases: [{ turns: [batch([move("h1", "kubelet")])] }] },
      {},
    ],
    "has kubeadm's files checked": [{ phases: KUBEADM }, { requests: "h2 movable a b" }],
    "needs them to be movable": [
      { phases: KUBEADM, answers: { movable: [REFUSED] } },
      { result: say.unmovable(H2, "no") },
    ],
  },
);

scenes(
  "The wait for Leases before a run with restarts",
  async (run) => (await findObstacle(run)) ?? (await run.ports.clock.sleep(7000)) ?? findSilentNode(run),
  { phases: [{}, { turns }] },
  {
    "lasts 30 s at most": [
      { answers: { nodes: [alive(1)] } },
      { result: say.notWhole(["Node `h1` has not renewed its Lease yet; gave up after 30 s"]), seconds: 37 },
    ],
    "counts a renewal during other work": [{ answers: { nodes: [alive(1), alive(2)] } }, { seconds: 7 }],
  },
);
