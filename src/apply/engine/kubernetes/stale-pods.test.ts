import { AGENT_LABEL_KEYS } from "#model/software/index.js";
import { scenes } from "../../../../test/rollout/scene.js";
import { batch, DOWN, move, node, pod, stay } from "../../../../test/rollout/scene-parts.js";
import type { RunContext } from "../rounds/context.js";
import type { BatchSide } from "../terms/cluster-batch.js";
import { parsePods } from "./parse-objects.js";
import { findStalePods, noteOriginalPods } from "./stale-pods.js";

const seen = (at: "start" | BatchSide, uids: string[], name = "h1") =>
  ({ kind: "note", what: "", detail: "", data: { kind: "pods-seen", node: name, at, uids } }) as const;
const stale = (side: BatchSide, lines: readonly string[]) => async (run: RunContext) =>
  (await findStalePods(run, { node: "h1", from: "10.0.0.1", side }, parsePods(lines.join(""))))
    .map(({ name }) => name)
    .join(" ");
const BOUND = { hostNetwork: "true" };
const OLD = { ...BOUND, addresses: "10.0.0.1" };
const APPS = ["cilium", "calico-node", "canal", "calico-typha"].map((app) => pod(app, { app }));

scenes(
  "Stale pods",
  stale("after", [pod("lb", { service: "web" }), pod("host", BOUND), pod("plain"), ...APPS]),
  {},
  {
    "begin with the pod network and end with ServiceLB": [
      {},
      { result: "calico-typha canal calico-node cilium host lb" },
    ],
    "are those that their own node had on arrival": [
      { entries: [seen("after", ["host"]), seen("before", ["lb"]), seen("after", ["canal"], "h2")] },
      { result: "host", notes: [] },
    ],
  },
);

const MIRROR = { ...OLD, mirror: "x" };

scenes(
  "A pod that shows the former address",
  stale("after", [
    pod("etcd-h1", MIRROR, "kube-system"),
    pod("etcd-app", MIRROR),
    pod("kube-vip", MIRROR, "kube-system"),
    pod("etcd-backup", OLD, "kube-system"),
  ]),
  {},
  {
    "is stale, unless the move restarts it": [
      { entries: [seen("after", [])] },
      { result: "etcd-app kube-vip etcd-backup" },
    ],
  },
);

const KINDS = [pod("static", { ...BOUND, mirror: "x" }), pod("host", BOUND), pod("lb", { service: "web" })];
for (const [side, older] of [
  ["after", "static host lb"],
  ["before", "lb"],
] as const)
  scenes(
    `The stale pods ${side} a move`,
    stale(side, KINDS),
    {},
    {
      [`are \`${older}\` of those that are older than the run`]: [
        { entries: [seen("start", ["static", "host", "lb"])] },
        { result: older },
      ],
      "include no younger static pod": [{}, { result: "host lb" }],
    },
  );

scenes(
  "The original pods are not noted",
  (run, { turns: [own = batch([move("h1")])] = [] }) => noteOriginalPods(run, own),
  { answers: { nodes: [node("h1")] } },
  {
    "without a move": [{ phases: [{ turns: [batch([stay("h1")])] }] }, { requests: "" }],
    "without the nodes": [{ answers: { nodes: [DOWN] } }, { journal: "" }],
    "without the pods": [{ answers: { pods: [DOWN] } }, { journal: "" }],
  },
);

const ANTREA_LABELS = AGENT_LABEL_KEYS.map((key) => (key === "component" ? "\tantrea-agent" : "\t")).join("");

scenes(
  "An agent without the label k8s-app",
  stale("after", [pod("host", BOUND), pod("antrea").replace("\n", `${ANTREA_LABELS}\n`)]),
  {},
  {
    "is known by the label in its record": [{}, { result: "antrea host" }],
  },
);
