import { expect } from "vitest";
import { TEST_POLICY } from "../../../../test/builders/run-examples.js";
import { scenes } from "../../../../test/rollout/scene.js";
import {
  BLIND,
  batch,
  DOWN,
  ILL,
  move,
  node,
  SERVICES,
  stay,
  step,
} from "../../../../test/rollout/scene-parts.js";
import type { NodeRestart } from "../terms/cluster-batch.js";
import {
  clearForPhase,
  clearForRollback,
  renewAfterPhase,
  settleAfterRollback,
  uncordon,
} from "./around-phase.js";
import { say } from "./messages.js";

const late = (why: string) => `${why}; gave up after 0 s`;
const SILENT = late("cannot query `h1`: down");
const NO_SPARE = late("etcd could lose quorum without `h1`: ill");
const CUTOVER = [
  { steps: [step("h1", { forward: [["cutover-begin"], ["ip"]] }), step("h2", { forward: [["ip"]] })] },
];
const restarting = (...restarts: NodeRestart[]) => ({ turns: [batch(restarts)] });
const steps = [step("h1", { released: ["10.0.0.1"] })];

scenes(
  "The wait before a phase",
  clearForPhase,
  {},
  {
    "asks nothing if no member goes down": [{}, { story: "", requests: "" }],
    "checks etcd, but not the majority, for a live restart": [
      { phases: [restarting(stay("h1"))], answers: { node: [DOWN] } },
      { result: say.notBegun(1, SILENT), story: "" },
    ],
    "checks the majority for a cutover": [{ phases: CUTOVER, health: [ILL] }, { story: "quorum -h1" }],
    "accepts the gap of a healthy cluster": [
      { phases: CUTOVER, quorum: [ILL] },
      { story: "quorum -h1, health" },
    ],
    "does not accept it of a weakened one": [
      { phases: CUTOVER, quorum: [ILL], health: [BLIND] },
      { result: say.notBegun(1, NO_SPARE) },
    ],
    "needs a majority without the hosts of a rolling stop": [
      { program: { strategy: "rolling-stop" }, quorum: [BLIND] },
      { result: say.notBegun(1, late("etcd could lose quorum without `h1` and `h2`: blind")) },
    ],
    "needs none in a full stop": [{ program: { strategy: "full-stop", services: SERVICES } }, { story: "" }],
    "names the connections that would hang": [
      { phases: [{ steps }], answers: { connections: ["connection a b etcd\nconnection c d -\n"] } },
      { result: say.stillUsed(1, late("`etcd` on `h1` from a to b; the kernel on `h1` from c to d")) },
    ],
    "says once, at the start of the wait, how to end it": [
      {
        phases: [{ steps }],
        policy: { healthTimeoutSeconds: 60 },
        answers: { connections: ["connection a b etcd\n", "connection a b etcd\n", ""] },
      },
      { notes: [expect.stringMatching(/on `h1`, `ss -Kt src a dst b`.*`pointsman abort`/)], seconds: 4 },
    ],
    "must be able to list them": [
      { phases: [{ steps }], answers: { connections: [DOWN] } },
      { result: say.stillUsed(1, SILENT) },
    ],
    "resets API clients at the addresses that go": [
      {
        phases: [{ steps }, { turns: [batch([move("h1"), move("h2")], ["h1", "h2"])] }],
        answers: { disconnect: ["closed 2"] },
      },
      {
        requests: "h1 disconnect 10.0.0.1, h1 connections 10.0.0.1",
        notes: [say.disconnected("10.0.0.1", 2)],
        seconds: 5,
      },
    ],
    "goes on if that fails": [
      { phases: [{ steps }, restarting(move("h1"))], answers: { disconnect: [DOWN] } },
      { notes: [], seconds: 0 },
    ],
    "asks every server about a virtual address": [
      { phases: [{ steps, isGuarded: true }, { turns: [batch([], ["h3"]), batch([], ["h1", "h2"])] }] },
      { requests: "h1 connections 10.0.0.1, h2 connections 10.0.0.1" },
    ],
  },
);

const NODES = node("h1") + node("h2");

scenes(
  "Before its restart, a node",
  clearForPhase,
  {
    policy: { drains: true },
    phases: [restarting(stay("h1"), stay("h2")), restarting(move("h1"))],
    answers: { nodes: [NODES] },
  },
  {
    "is drained if it is its last": [{}, { journal: "cordoning, cordoned", notes: ["h2", "h2"] }],
    "is not drained by default": [{ program: { policy: TEST_POLICY } }, { journal: "" }],
    "is drained in each cluster": [
      { phases: [{ turns: [batch([stay("h1")]), batch([stay("h2")], ["h2"])] }] },
      { notes: ["h1", "h1", "h2", "h2"] },
    ],
  },
);

scenes(
  "A phase without restarts",
  uncordon,
  { policy: { drains: true }, past: "cordoning" },
  { "has nothing to uncordon": [{ phases: [restarting()] }, { requests: "" }] },
);

scenes(
  "A confirmed phase may be rolled back",
  clearForRollback,
  { phases: [restarting(stay("h1"))] },
  {
    "if the others are a majority": [{}, { story: "quorum -h1" }],
    "if the quorum is lost anyway": [{ quorum: [ILL] }, { story: "quorum -h1, quorum" }],
    "unless that could cost the quorum": [
      { quorum: [ILL, BLIND] },
      { result: say.notTakenBack(1, NO_SPARE) },
    ],
  },
);

const MOVES = [
  restarting(stay("h1")),
  { turns: [batch([stay("h2"), move("h1")]), batch()] },
  restarting(move("h2")),
];

scenes(
  "After the rollback of a phase,",
  settleAfterRollback,
  {
    phases: MOVES,
    entries: [{ kind: "note", what: "", detail: "", data: { kind: "no-kubectl", servers: ["h1"] } }],
    answers: { disconnect: ["closed 1"] },
  },
  {
    "a server must be back": [{ answers: { "h1 node": [DOWN] } }, { result: say.notAsBefore(1, SILENT) }],
    "an agent that is not back is noted": [
      { at: 3, answers: { "h2 node": [DOWN] } },
      { notes: [late("cannot query `h2`: down")] },
    ],
    "a healthy cluster is checked once": [{}, { requests: "h1 started, h1 node rke2-server", notes: [] }],
    "API clients leave the servers' new addresses with the first move": [
      { at: 2 },
      { notes: [say.disconnected("10.1.0.1", 1)] },
    ],
  },
);

scenes(
  "The Cilium agents",
  (run, phase) => renewAfterPhase(run, phase, "after"),
  { phases: MOVES.slice(0, 2), at: 2, answers: { nodes: [""] } },
  {
    "of every cluster are looked for if any node has moved": [
      {},
      { requests: "h1 nodes, h1 nodes, h1 pods, h1 nodes, h1 pods" },
    ],
  },
);
