import { expect } from "vitest";
import { type Scene, scenes } from "../../../../test/rollout/scene.js";
import { batch, DOWN, pod } from "../../../../test/rollout/scene-parts.js";
import type { RunContext } from "../rounds/context.js";
import { parsePods } from "./parse-objects.js";
import { finishReplacing, replacePod } from "./replace-pod.js";

const replace = (line: string) => (run: RunContext) =>
  replacePod(run, batch(), "forward", parsePods(line)[0] ?? expect.unreachable());
const late = (why: string) => `${why}; gave up after 0 s`;
const NO_API = "The request failed on every API server (`h1`: down)";
const NOT_READY = late("The replacement of pod `ns/a` is not ready");
const NOT_GONE = late("Evicted pods are still terminating: `ns/a`");
const [A, B, LEAVING, UNREADY] = [
  pod("a"),
  pod("b"),
  pod("a", { deleted: "noon" }),
  pod("c", { ready: "False" }),
];
const listing = (...pods: (string | typeof DOWN)[]): Scene => ({ answers: { pods } });

scenes("Replacing a pod", replace(A), listing(B + A, B + pod("c", { node: "h2" })), {
  "waits for as many ready pods, on any node": [
    {},
    {
      requests: "h1 pods ns, h1 evict ns a a, h1 pods ns",
      journal: "awaited-pod, evicting, evicted, awaited-pod",
    },
  ],
  "is done if it is gone": [listing(B), { journal: "" }],
  "does not evict it twice": [listing(LEAVING, ""), { journal: "awaited-pod, awaited-pod" }],
  "notes no eviction if it has just gone": [
    { answers: { evict: ["gone"] }, entries: [{ kind: "note", what: "evicted", detail: "`ns/a` on `h1`" }] },
    { journal: "awaited-pod, evicting, awaited-pod" },
  ],
  "waits until it is gone": [
    listing(A, LEAVING + B),
    { result: NOT_GONE, journal: "awaited-pod, evicting, evicted" },
  ],
  "counts only ready pods of its controller": [
    listing(A, UNREADY + pod("d", { owner: "other" })),
    { result: NOT_READY },
  ],
  "accepts a successor that has finished": [listing(A, pod("b", { phase: "Succeeded" })), {}],
  "needs the API before": [listing(DOWN), { result: late(NO_API) }],
  "needs the API afterwards": [listing(A, DOWN), { result: late(NO_API) }],
  "reports a failed eviction": [
    { answers: { evict: [DOWN] } },
    { result: late(`Pod \`ns/a\` was not evicted. ${NO_API}`) },
  ],
});

scenes(
  "The pod of a DaemonSet",
  replace(pod("a", { kind: "DaemonSet" })),
  {},
  { "needs a successor on its node": [listing(A, pod("b", { node: "h2" })), { result: NOT_READY }] },
);

const awaited = { pod: parsePods(A)[0] ?? expect.unreachable(), wanted: 2 };

scenes(
  "An interrupted replacement",
  (run) => finishReplacing(run, batch(), "forward"),
  { entries: [{ kind: "note", what: "", detail: "", data: { kind: "awaited-pod", awaited } }] },
  {
    "is over if the pod was never evicted": [listing(A + UNREADY), {}],
    "is over if its controller has fewer pods now": [listing(B), {}],
    "waits for the old pod": [listing(LEAVING + B), { result: NOT_GONE }],
    "waits for the new pod": [listing(UNREADY + B), { result: NOT_READY }],
  },
);
