import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it } from "vitest";
import { buildPointsman } from "../repository/built.js";
import { ROOT } from "../repository/root.js";
import { MAIN_HOSTS } from "./hosts.js";
import { runSequence } from "./run-sequence.js";
import { sequenceSchema } from "./steps.js";

const SEQUENCE = sequenceSchema.parse({
  suite: "bookworm",
  hasSudo: true,
  steps: [
    { kind: "untidy", what: "unloaded-lock-out", host: "s1" },
    { kind: "untidy", what: "route-by-hand", host: "wrt" },
    { kind: "job", what: "prefix", slot: 2, hosts: MAIN_HOSTS, first: "init", reboot: 3 },
    { kind: "rollback", age: 0 },
  ],
});

it("A mixed site gets a new prefix through sudo once an unloaded line is gone, keeps it over a reboot, and is rolled back", async () => {
  buildPointsman();
  const log = join(tmpdir(), "pointsman-short-sequence.log");
  const judged = await runSequence(SEQUENCE, { checkout: ROOT, log, goesOn: () => true, say: console.log });
  expect(
    judged.flatMap(({ violations }) => violations),
    `See ${log}`,
  ).toEqual([]);
  expect(
    judged.filter(({ step }) => step.kind !== "untidy"),
    `See ${log}`,
  ).toMatchObject([{ ending: "advised", remedies: ["remove-line s1"] }, { ending: "hands-off" }]);
});
