import { expect } from "vitest";
import { scenes } from "../../../../test/rollout/scene.js";
import {
  batch,
  confirmed,
  H1,
  H2,
  ILL,
  LOST,
  node,
  pod,
  REFUSED,
  stay,
  WAITING,
  WELL,
} from "../../../../test/rollout/scene-parts.js";
import { giveUpBoots } from "./give-up-boots.js";
import { tryBoots } from "./try-boots.js";

const report = (state: string, rebooted: string, ...lines: readonly string[]): string =>
  [`trial-boot ${state} rebooted ${rebooted}`, ...lines, ""].join("\n");
const [DOWN, BACK, KEPT] = [report("switched", "no"), report("switched", "yes"), report("confirmed", "yes")];

const noted = (host: string, step: "begun" | "passed" | "given-up") =>
  ({ kind: "trial-boot", host, step }) as const;
const entry = (...words: Parameters<typeof noted>) =>
  ({ kind: "note", what: "boot-begun", detail: "", data: noted(...words) }) as const;
const fault = (why: string) => ({ why, scope: "all" });

const TWO_HOSTS = {
  program: { boots: [{ host: H1 }, { host: H2 }] },
  policy: { rebootSeconds: 30 },
  past: confirmed(1),
};

scenes(
  "Trial boots",
  tryBoots,
  { ...TWO_HOSTS, answers: { "h2 trial-boot r start": [BACK], "r confirm": [KEPT] } },
  {
    "take one host after the other": [
      { answers: { "h1 trial-boot r start": [DOWN, LOST, BACK] } },
      { data: [noted("h1", "begun"), noted("h1", "passed"), noted("h2", "begun"), noted("h2", "passed")] },
    ],
    "go on with the host at which the journal ends": [
      { entries: [entry("h1", "passed"), entry("h2", "begun")] },
      { data: [noted("h2", "passed")] },
    ],
    "wait for a route that comes late": [
      {
        phases: [{ gate: { timeoutSeconds: 20, settleSeconds: 0, consecutive: 1 } }],
        answers: { "h1 trial-boot r start": [BACK, `${BACK}lost route default\n`, BACK] },
      },
      {},
    ],
    "stop at a host that comes up otherwise": [
      { answers: { "h1 trial-boot r start": [`${BACK}lost port eth1 of bond0\n`] } },
      {
        result: fault("`h1` is not as before its reboot: it lacks port eth1 of bond0; gave up after 0 s"),
        data: [noted("h1", "begun")],
      },
    ],
    "confirm no host whose tests fail": [
      { answers: { "h1 trial-boot r start": [BACK] }, probes: ["lost"] },
      { result: fault(expect.stringContaining("The tests failed")), data: [noted("h1", "begun")] },
    ],
    "stop at a host whose timer has expired": [
      { answers: { "h1 trial-boot r start": [DOWN, LOST, report("reverted", "yes")] } },
      { result: fault(expect.stringContaining("its timer has expired")) },
    ],
    "lose the race against the timer": [
      { answers: { "h1 trial-boot r start": [BACK], "h1 trial-boot r confirm": [report("reverted", "no")] } },
      { result: fault(expect.stringContaining("its timer has expired")), data: [noted("h1", "begun")] },
    ],
    "give up a host that never returns": [
      { answers: { "h1 trial-boot r start": [DOWN, LOST] } },
      {
        result: fault("`h1` has not returned from its reboot; gave up after 90 s"),
        data: [noted("h1", "begun"), noted("h1", "given-up")],
      },
    ],
    "do not wait for a host that refuses": [
      { answers: { "h1 trial-boot r start": [REFUSED] } },
      { result: fault("`h1` was not rebooted: no"), seconds: 0 },
    ],
    "pause while the cluster is not healthy": [
      { health: [ILL] },
      {
        result: expect.objectContaining({ message: expect.stringContaining("`h1` was not rebooted") }),
        requests: "",
      },
    ],
  },
);

const [FREE, CORDONED] = [node("h1"), node("h1", { unschedulable: "true", mark: "r" })];
const ONE_NODE = { boots: [{ host: H1, turn: batch([stay("h1")]) }] };
const BEGUN = { past: `${confirmed(1)}, cordoning`, entries: [entry("h1", "begun")] };
const PINNED = { nodes: [CORDONED, FREE], "pods-on": [WAITING] };

scenes(
  "The trial boot of a node",
  tryBoots,
  {
    program: ONE_NODE,
    policy: { rebootSeconds: 300, healthTimeoutSeconds: 10 },
    past: confirmed(1),
    answers: { "r start": [BACK], "r confirm": [KEPT] },
  },
  {
    "is tested under the cordon if its pods run elsewhere": [
      { ...BEGUN, answers: { nodes: [CORDONED] } },
      { story: "probe m1, quorum, boot-passed, uncordoned" },
    ],
    "is tested once the pods that wait for it are back": [
      { ...BEGUN, answers: PINNED, health: [ILL, WELL] },
      { story: "uncordoned, health, health, probe m1, quorum, boot-passed" },
    ],
    "fails if they do not come back": [
      { ...BEGUN, answers: PINNED, health: [ILL] },
      { result: fault(expect.stringContaining("The tests failed")), data: [], seconds: 10 },
    ],
    "fails if they cannot be reached": [
      { ...BEGUN, answers: PINNED, probes: ["lost"] },
      { result: fault(expect.stringContaining("`h1` cannot reach `m1`")), data: [] },
    ],
    "gives a slow pod three times as long as it took before": [
      {
        answers: {
          nodes: [FREE, CORDONED, FREE],
          "pods-on h1": [
            pod("db", { started: "2027-01-01T00:00:00Z", readySince: "2027-01-01T00:00:20Z" }),
            "",
          ],
          "pods-on": [WAITING],
        },
        health: [WELL, ILL],
      },
      { result: fault(expect.stringContaining("gave up after 60 s")) },
    ],
    "leaves no pod waiting in the pause after a drain that has failed": [
      {
        answers: {
          nodes: [FREE, CORDONED],
          "pods-on h1": [pod("db")],
          "pods-on": [WAITING],
          evict: ["later"],
        },
      },
      {
        result: expect.objectContaining({ message: expect.stringContaining("disruption budget") }),
        journal: "cordoning, cordoned, evicting, uncordoned",
      },
    ],
    "keeps its cordon when a resumed run passes an earlier host": [
      {
        ...BEGUN,
        program: { boots: [{ host: H2, turn: batch([stay("h2")]) }, ...ONE_NODE.boots] },
        entries: [entry("h2", "passed"), entry("h1", "begun")],
        answers: { nodes: [CORDONED] },
      },
      { story: "probe m1, quorum, boot-passed, uncordoned" },
    ],
  },
);

scenes("Before a rollback", giveUpBoots, TWO_HOSTS, {
  "only a host on trial boots its old files": [
    {
      entries: [entry("h1", "passed"), entry("h2", "begun")],
      answers: { "h2 trial-boot r revert": [report("reverted", "no"), LOST, report("reverted", "yes")] },
    },
    { notes: ["`h2` has restored its old files, and has booted from them."] },
  ],
  "no host is asked if no boot has begun": [{}, { requests: "" }],
});
