import { expect, it } from "vitest";
import type { RunProgram } from "#apply/engine/index.js";
import { type HostAnswer, hostId, need, ok } from "#model/index.js";
import { programWith } from "../../../../test/builders/run-examples.js";
import { lanOf, planWith, runPhases } from "../../../../test/run/run-parts.js";
import { surveyFleet } from "./survey.js";

const A = hostId("a");
const SILENCE: HostAnswer = { kind: "timed-out", afterMs: 1000 };
const printing = (stdout: string): HostAnswer => ({ kind: "ended", code: 0, stdout, stderr: "" });
const RESOLVER = printing("by-files\nnameserver 10.0.0.53\n");

function survey(answer: HostAnswer, more: Partial<RunProgram> = {}) {
  return surveyFleet(
    async () => ok({ run: async () => answer, close: async () => undefined }),
    lanOf({ a: "10.0.0.1/24" }),
    planWith({}),
    programWith({ hosts: [A], phases: runPhases({ isGuarded: true }), ...more }),
  );
}

it("A guarded run learns the DNS servers of each host, and a run that reloads nothing does not", async () => {
  expect(need(await survey(RESOLVER)).get(A)?.resolver?.servers).toEqual(["10.0.0.53"]);
  expect(need(await survey(RESOLVER, { phases: runPhases({}) })).get(A)?.resolver).toBeNull();
});

it("A host that cannot be read stops a guarded run, because no gate would protect it", async () => {
  expect(await survey(SILENCE)).toMatchObject({ ok: false, error: { kind: "unreadable" } });
});

it("Neither a host without a resolver nor an outage stops it", async () => {
  expect((await survey(printing(""))).ok).toBe(true);
  expect((await survey(SILENCE, { fix: { keepsQuorum: false } })).ok).toBe(true);
});
