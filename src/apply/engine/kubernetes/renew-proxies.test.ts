import { type Scene, scenes } from "../../../../test/rollout/scene.js";
import { batch, DOWN, node, pod, stay, step } from "../../../../test/rollout/scene-parts.js";
import { ABORTED } from "../rounds/halt.js";
import type { HostStep } from "../terms/run-program.js";
import { messages } from "./messages.js";
import { renewProxies } from "./renew-proxies.js";

const NO_API = "The request failed on every API server (`h1`: down); gave up after 0 s";
const turns = [batch([stay("h1"), stay("h2")])];
const moving = (...forward: HostStep["forward"]) => ({
  turns,
  steps: [step("h1", { forward, revert: forward })],
});
const MOVE = moving(["kubeadm-move", "new"], ["kubeadm-cluster", "old", "new"]);
const CHECKED = "h1 nodes, h1 proxy";
const LOOK = "h1 proxy, h1 pods kube-system";
const app = "kube-proxy";
const COMMON: Scene = {
  phases: [MOVE],
  answers: { nodes: [node("h1")], proxy: ["peer new:6443"], "pods kube-system": [pod("a", { app })] },
};
const proxy = ["peer old:6443"];

scenes("kube-proxy", (run, phase) => renewProxies(run, phase, batch(), "after"), COMMON, {
  "is checked after the last move of its own cluster": [
    { phases: [MOVE, moving(["ip"]), { ...MOVE, turns: [batch([], ["h2"])] }] },
    { requests: CHECKED },
  ],
  "is not checked if the API stays": [{ phases: [moving(["kubeadm-move", "old", "new"])] }, { requests: "" }],
  "is not checked after an abort": [{ wish: "abort" }, { result: ABORTED.why }],
  "is reported if its host is silent": [
    { answers: { proxy: [DOWN] } },
    { result: messages.proxyUnknown("h1", "down; gave up after 0 s") },
  ],
  "is reported if its pod cannot be found": [{ answers: { proxy, pods: [DOWN] } }, { result: NO_API }],
  "is left alone if the node has no pod of it to evict": [
    { answers: { proxy, pods: [pod("a") + pod("b", { app, node: "h2" }) + pod("c", { app, mirror: "x" })] } },
    {},
  ],
  "is replaced at once at the former address": [
    { answers: { proxy } },
    {
      result: "kube-proxy on `h1` still uses the API server at `old`; gave up after 0 s",
      requests: `h1 nodes, ${LOOK}, h1 pods ns`,
    },
  ],
  "is replaced once more after five checks without a connection": [
    { answers: { proxy: [...proxy, ""] }, policy: { healthTimeoutSeconds: 12 } },
    {
      result: "kube-proxy on `h1` is not connected to an API server; gave up after 12 s",
      requests: `h1 nodes, ${LOOK}, h1 pods ns, ${`${LOOK}, `.repeat(5)}h1 pods ns, ${LOOK}`,
    },
  ],
  "is right on all nodes": [
    { answers: { nodes: [node("h1") + node("h2")] } },
    { requests: `${CHECKED}, h2 proxy` },
  ],
});

scenes("In a rollback, kube-proxy", (run, phase) => renewProxies(run, phase, batch(), "before"), COMMON, {
  "is checked despite an abort": [{ wish: "abort" }, { requests: CHECKED }],
});
