import { expect, it } from "vitest";
import { hostId } from "#model/index.js";
import { programWith } from "../../../../test/builders/run-examples.js";
import { guardedBy, guardedStep, hostIn, lanOf, onLan, planWith } from "../../../../test/run/run-parts.js";
import { hostsIn, measuring } from "../../../../test/run/scripted-sessions.js";
import { checkRollback } from "./check-rollback.js";

const LAN = lanOf({ a: onLan("10.0.0.1/24", "default via 10.0.0.9") });
const A = hostIn(LAN, "a");
const UNKNOWN = {
  operations: [],
  later: [],
  added: [],
  removed: [],
  isExact: false,
  podNetwork: "stays",
} as const;

it.each([
  ["stops if the old one is gone", "lost", 1, "failed"],
  ["passes if the old one answers", "delivered", 1, "ok"],
  ["is not checked if that step is not in effect", "lost", 0, "skipped"],
] as const)("The rollback of a guarded step with a new gateway %s", async (_, old, kept, outcome) => {
  const checks = await checkRollback(
    {
      program: programWith({ hosts: [A.id] }),
      hosts: hostsIn(LAN, { measure: measuring({ "a 10.0.0.8": old }) }),
      ...{ fleet: null, clusters: [], skipped: [], accepted: [] },
      recentRuns: { peers: [], addresses: new Set() },
    },
    {
      plan: planWith(guardedBy(guardedStep("a", { gateways: [{ old: "10.0.0.8", next: "10.0.0.9" }] }))),
      steps: [{ host: hostId("a"), phase: 1, answer: "" }].slice(0, kept),
      live: LAN,
      harms: [],
      states: {
        ...{ beforeRun: LAN, afterRun: LAN, today: LAN, rolledBack: LAN },
        hosts: [{ ...UNKNOWN, today: A, rolledBack: A, move: null }],
      },
    },
  );
  expect(checks.filter(({ name }) => name === "new-gateway")).toMatchObject([{ outcome }]);
});
