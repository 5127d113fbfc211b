import { type Scene, scenes } from "../../../../test/rollout/scene.js";
import { batch, DOWN, move, node, pod } from "../../../../test/rollout/scene-parts.js";
import type { RunContext } from "../rounds/context.js";
import type { BatchSide } from "../terms/cluster-batch.js";
import type { RunPhase } from "../terms/run-program.js";
import { renewAfterPhase } from "./around-phase.js";

const leaves = { before: ["10.1.0.1"], after: ["10.0.0.1"] };
const following = { name: "Calico", detectionSeconds: 60, settleSeconds: 35, leaves };
const withLeaves = (given: typeof leaves): Scene => ({
  phases: [{ turns: [{ ...batch([move("h1")]), following: { ...following, leaves: given } }] }],
});
const [OLD, NEW, SILENT] = ["10.0.0.1/24", "10.1.0.1/24", ""].map((detected) => node("h1", { detected }));
const AGENT = pod("calico", { app: "calico-node" });

/** The answers to looks that are 2 s apart. */
function nodes(...spells: readonly (readonly [answer: string | undefined, looks?: number])[]): Scene {
  return { answers: { nodes: spells.flatMap(([answer = "", looks = 1]) => Array(looks).fill(answer)) } };
}

/** The second at which the pod is evicted, and why the run may not go on. */
function renew(side: BatchSide) {
  return async (run: RunContext, phase: RunPhase): Promise<string> => {
    const why = await renewAfterPhase(run, phase, side);
    const notes = run.ports.journal.entries().filter((entry) => entry.kind === "note");
    const isEvicted = notes.some(({ what }) => what === "evicted");
    return [isEvicted ? `evicted at ${run.ports.clock.monotonicMs() / 1000}` : [], why ?? []]
      .flat()
      .join("; ");
  };
}

const COMMON: Scene = {
  ...withLeaves(leaves),
  answers: { pods: [AGENT, AGENT, pod("next", { app: "calico-node" })] },
};

scenes("Calico's pod on a node that has moved", renew("after"), COMMON, {
  "stays until Calico has the new address, and the others have followed": [
    nodes([OLD, 20], [NEW]),
    { result: "evicted at 75" },
  ],
  "stays while the API is down": [
    { answers: { nodes: [DOWN, DOWN, NEW ?? ""] } },
    { result: "evicted at 39" },
  ],
  "stays for a whole interval if no Node shows the address": [nodes([SILENT]), { result: "evicted at 95" }],
  "is replaced at once if Calico cannot find the address by itself": [
    { ...nodes([OLD]), ...withLeaves({ ...leaves, after: [] }) },
    { result: "evicted at 0" },
  ],
  "is replaced after two intervals at the latest": [nodes([OLD, 61], [NEW]), { result: "evicted at 120" }],
  "keeps the run from removing an address that its successor uses too": [
    nodes([OLD]),
    {
      result:
        "evicted at 120; Calico still uses `10.0.0.1` on `h1`, and pods would be cut off without that address. Check its address detection, and the log of its pod there",
    },
  ],
  "stays if the operator stops the run": [
    { ...nodes([OLD]), wish: "after-gate" },
    { result: "Calico still uses `10.0.0.1` on `h1`, and looks for another address every 60 s" },
  ],
});

scenes("Calico's pod in a rollback", renew("before"), COMMON, {
  "stays until Calico has the old address again, also after an abort": [
    { ...nodes([NEW, 20], [OLD]), wish: "abort" },
    { result: "evicted at 75" },
  ],
});
