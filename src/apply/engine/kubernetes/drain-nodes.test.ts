import { expect } from "vitest";
import { err, ok } from "#model/index.js";
import { scenes } from "../../../../test/rollout/scene.js";
import { batch, DOWN, node, pod, stay, WAITING } from "../../../../test/rollout/scene-parts.js";
import { ABORTED } from "../rounds/halt.js";
import { admitWaitingPods, drainNodes, uncordonNodes } from "./drain-nodes.js";
import { messages } from "./messages.js";

const NO_API = "The request failed on every API server (`h1`: down); gave up after 0 s";
const BOTH = batch([stay("h1"), stay("h2")]);
const TWO = pod("a") + pod("b", { node: "h2" });
const LEAVING = pod("a", { deleted: "noon" });
const unmanaged = pod("a", { kind: "", deleted: "noon" });

scenes(
  "A drain",
  (run, { turns: [own = BOTH] = [] }) => drainNodes(run, own),
  { answers: { nodes: [node("h1") + node("h2", { unschedulable: "true" })] } },
  {
    "asks nothing without restarts": [{ phases: [{ turns: [batch()] }] }, { requests: "" }],
    "has nothing to do without Nodes": [{ answers: { nodes: [""] } }, { requests: "h1 nodes" }],
    "leaves failed pods": [
      { answers: { pods: [pod("a", { phase: "Failed" })] } },
      { requests: "h1 nodes, h1 pods-on h1, h1 pods-on h2, h1 cordon h1, h1 pods-on h1, h1 pods-on h2" },
    ],
    "waits for an unmanaged pod that is leaving": [
      { answers: { "pods-on h1": [unmanaged, unmanaged, ""] } },
      {},
    ],
    "asks only for the nodes that still have pods": [
      { answers: { "pods-on h1": [pod("a"), pod("a"), ""] } },
      { requests: expect.stringMatching(/cordon h1, h1 pods-on h1, h1 pods-on h2, h1 pods-on h1$/) },
    ],
    "restarts its timeout when a pod begins to leave": [
      { policy: { evictionSeconds: 4 }, answers: { "pods-on h1": ["", pod("a"), pod("a"), LEAVING] } },
      { result: "Evicted pods are still terminating: `ns/a`; gave up after 4 s", seconds: 6 },
    ],
    "evicts others while a budget holds one back": [
      { answers: { pods: [TWO], "evict ns a": ["later"] } },
      {
        result: "The disruption budget of pod `ns/a` allows no eviction; gave up after 0 s",
        journal: "cordoning, cordoned, evicting, evicting, evicted",
      },
    ],
    "evicts no more after an abort": [
      { answers: { pods: [TWO] }, policy: { evictionSeconds: 4 }, wish: "abort", wishFrom: "evicted" },
      { result: ABORTED.why, journal: "cordoning, cordoned, evicting, evicted" },
    ],
    "needs the nodes": [{ answers: { nodes: [DOWN] } }, { result: NO_API }],
    "needs the cordon": [{ answers: { cordon: [DOWN] } }, { result: NO_API, journal: "cordoning" }],
    "needs the pods before the cordon": [{ answers: { pods: [DOWN] } }, { result: NO_API, journal: "" }],
    "needs the pods after it": [{ answers: { "pods-on h1": ["", DOWN] } }, { result: NO_API }],
    "needs the pods while it evicts": [{ answers: { "pods-on h1": [TWO, TWO, DOWN] } }, { result: NO_API }],
  },
);

scenes(
  "Uncordoning",
  (run) => uncordonNodes(run, BOTH),
  { past: "cordoning", answers: { nodes: [node("h1") + node("h2", { mark: "r" })] } },
  {
    "is noted": [{}, { requests: "h1 nodes, h1 uncordon h2", notes: ["h2"] }],
    "says what to run if it fails": [
      { answers: { uncordon: [DOWN] } },
      { result: messages.notUncordoned("h2", NO_API) },
    ],
  },
);

scenes(
  "Before its tests, a drained node",
  (run) => admitWaitingPods(run, BOTH),
  { past: "cordoning", answers: { nodes: [node("h1", { mark: "other" }) + node("h2", { mark: "r" })] } },
  {
    "stays cordoned if all pods have found a node": [
      {},
      { result: ok(true), requests: "h1 nodes, h1 pods-on" },
    ],
    "is uncordoned if one has not": [
      { answers: { "pods-on": [WAITING] } },
      { result: ok(false), requests: "h1 nodes, h1 pods-on, h1 uncordon h2" },
    ],
    "stays cordoned for one that has failed": [
      { answers: { "pods-on": [pod("a", { node: "", phase: "Failed" })] } },
      { result: ok(true) },
    ],
    "needs the pods": [{ answers: { "pods-on": [DOWN] } }, { result: err(expect.stringContaining("down")) }],
    "is not looked for if the run has drained none": [{ past: "" }, { result: ok(false), requests: "" }],
  },
);
