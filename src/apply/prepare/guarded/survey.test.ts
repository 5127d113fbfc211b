import { expect, it } from "vitest";
import type { RunProgram } from "#apply/engine/index.js";
import type { CollectedHost } from "#hosts/collect/index.js";
import { type HostAnswer, hostId, ok } from "#model/index.js";
import { exampleProgram, programWith } from "../../../../test/builders/run-examples.js";
import { snapshotFiles } from "../../../../test/cli/snapshot-files.js";
import { lanOf, runPhases } from "../../../../test/run/run-parts.js";
import { hostsIn } from "../../../../test/run/scripted-sessions.js";
import { surveyFleet } from "./survey.js";

const H1 = hostId("h1");
const SILENCE: HostAnswer = { kind: "timed-out", afterMs: 1000 };
const printing = (stdout: string): HostAnswer => ({ kind: "ended", code: 0, stdout, stderr: "" });

function survey(
  answer: HostAnswer,
  outcome: CollectedHost["outcome"] = "whole",
  more: Partial<RunProgram> = {},
) {
  const program = exampleProgram();
  const files = new Map(Object.entries(snapshotFiles()));
  return surveyFleet(
    {
      sessionOf: async () => ok({ run: async () => answer, close: async () => undefined }),
      collect: async () => ({ files, hosts: [{ host: H1, outcome, missing: [], why: "" }] }),
    },
    { ...program, phases: program.phases.map((phase) => ({ ...phase, isGuarded: true })), ...more },
  );
}

it("A guarded run learns the DNS servers of each host", async () => {
  const surveyed = await survey(printing("by-files\nnameserver 10.0.0.53\n"));
  expect(surveyed.ok && surveyed.value.get(H1)?.resolver?.servers).toEqual(["10.0.0.53"]);
});

it("A host that cannot be read stops the run, because no gate would protect it", async () => {
  const refused = { ok: false, error: { kind: "unreadable" } };
  expect(await survey(SILENCE)).toMatchObject(refused);
  expect(await survey(printing("by-files\n"), "partly")).toMatchObject(refused);
});

it("Neither a host without a resolver nor an outage stops it", async () => {
  expect((await survey(printing(""))).ok).toBe(true);
  expect((await survey(SILENCE, "partly", { fix: { keepsQuorum: false } })).ok).toBe(true);
});

it("A run reads its hosts only if one phase is guarded, and needs a snapshot of them", async () => {
  const hosts = hostsIn(lanOf({}), { collect: async () => ({ hosts: [], files: new Map() }) });
  expect(await surveyFleet(hosts, programWith({ phases: runPhases({}) }))).toEqual(ok(new Map()));
  expect((await surveyFleet(hosts, programWith({ phases: runPhases({}, { isGuarded: true }) }))).ok).toBe(
    false,
  );
});
