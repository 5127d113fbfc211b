import { expect } from "vitest";
import { scenes } from "../../../../test/rollout/scene.js";
import { confirmed, H1, H2, ILL, LOST, REFUSED } from "../../../../test/rollout/scene-parts.js";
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
