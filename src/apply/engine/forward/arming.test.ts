import { hostId } from "#model/index.js";
import { scenes } from "../../../../test/rollout/scene.js";
import { BLIND, FAILED, step } from "../../../../test/rollout/scene-parts.js";
import { ABORTED, halt } from "../rounds/halt.js";
import { messages } from "../wording/messages.js";
import { applyAll, armAll, nextTrial } from "./arming.js";

const writing = (text: string) => [
  { steps: [step("h1", { persist: [{ kind: "file", path: "/a", before: null, text }] })] },
];

scenes(
  "Arming",
  (run, phase) => armAll(run, nextTrial(run, phase, phase.steps)),
  { phases: writing("new") },
  {
    "uploads files, and the addresses that may move": [
      { program: { movingAddresses: ["vip"], podNetworks: ["pods"] } },
      {
        uploads: [
          "file-1\tnew\nforward\t\nrevert\t\npersist\tfile\\t/a\\t-\\tfile-1\\n\nkeep\tvip\\npods\\n\nend\n",
        ],
      },
    ],
    "uploads only the elected addresses of that host": [
      {
        policy: { persist: "never" },
        program: {
          elected: [
            { hosts: [hostId("h1")], addresses: ["own"] },
            { hosts: [hostId("h2")], addresses: ["other"] },
          ],
        },
      },
      { uploads: ["forward\t\nrevert\t\npersist\t\nkeep\town\\n\nend\n"] },
    ],
    "uploads no file that is never written": [
      { policy: { persist: "never" } },
      { uploads: ["forward\t\nrevert\t\npersist\t\nkeep\t\nend\n"] },
    ],
    "never uploads a digest in place of a text": [
      { phases: writing(`sha256:${"0".repeat(64)}`) },
      { result: halt(`Cannot prepare the change on \`h1\`: ${messages.textMissing("/a")}`), requests: "" },
    ],
  },
);

const policy = { pauses: true };

scenes(
  "Applying one by one",
  (run, phase) => applyAll(run, nextTrial(run, phase, phase.steps)),
  { policy: { order: "one-by-one" }, timers: { "p1 h1": 60 } },
  {
    "checks the quorum between hosts": [{}, { story: "switch p1 h1, quorum, switch p1 h2" }],
    "needs no quorum in a full stop": [
      { program: { strategy: "full-stop" } },
      { story: "switch p1 h1, switch p1 h2" },
    ],
    "stops without a quorum": [{ quorum: [BLIND] }, { result: halt(messages.noQuorum(BLIND)) }],
    "stops at a failure": [
      { answers: { switch: [FAILED] } },
      { result: halt("Cannot apply the change on `h1`: broken"), story: "switch p1 h1:failed" },
    ],
    "stops at an abort": [{ wish: "abort" }, { result: ABORTED, story: "switch p1 h1" }],
    "asks before the next host": [{ policy }, { journal: "switch p1 h1, asked, switch p1 h2" }],
    "stops at a no": [{ policy, operator: [false] }, { result: halt(messages.stoppedBefore("h2")) }],
    "stops at an abort of the question": [{ policy, wish: "abort", wishFrom: "asked" }, { result: ABORTED }],
  },
);
