import { expect, it } from "vitest";
import type { RollbackFindings } from "#apply/engine/index.js";
import { hostId, need } from "#model/index.js";
import { oneLine } from "#model/text/index.js";
import { PLAIN, viewPlan } from "#output/results/index.js";
import { Progress } from "#output/terminal/index.js";
import { parsePlanFile, replayPlan } from "#plan/file/index.js";
import { fleet } from "../../../test/builders/fleet-text.js";
import { renderLivePlan } from "../../../test/builders/proved-plan.js";
import { programWith } from "../../../test/builders/run-examples.js";
import { TestTerminal } from "../../../test/cli/test-terminal.js";
import { consentToRollback } from "./consent.js";

const network = (gateway: string) =>
  fleet(`a: e0 on=lan 10.0.0.1/24; route default via ${gateway}; b: e0 on=lan 10.0.0.2/24`);
const text = renderLivePlan(
  { before: network("10.0.0.8"), after: network("10.0.0.9") },
  { to: "after", files: [] },
);
const read = need(parsePlanFile(text, "plan.json"));

function phaseWriting(number: number, path: string) {
  const persist = [{ kind: "file", path, before: null, text: "" }] as const;
  const gate = { consecutive: 1, settleSeconds: 1, timeoutSeconds: 1 };
  return { number, steps: [{ host: hostId("a"), forward: [], revert: [], persist }], gate, expected: [] };
}

const program = {
  ...programWith({}),
  phases: [phaseWriting(1, "/etc/first"), phaseWriting(2, "/etc/second")],
};

/** Without answers, consent was given with `--yes`. */
async function talk(phase: number, found: RollbackFindings | null, ...answers: readonly (string | null)[]) {
  const terminal = new TestTerminal();
  terminal.answers.push(...answers);
  const progress = new Progress(terminal);
  const ask = (question: string) => {
    terminal.write(question);
    return terminal.ask(question, new AbortController().signal);
  };
  const isMeant = await consentToRollback({
    plan: viewPlan(read.plan, replayPlan(read)),
    isGiven: answers.length === 0,
    watch: { ask, progress, isInterrupted: () => false },
    style: PLAIN,
  })({ program, phase, found });
  progress.close();
  return { isMeant, said: oneLine(terminal.text()) };
}

it("The question before a rollback follows its values from new to old, its files and what the checks found", async () => {
  const warnings = [{ name: "console", outcome: "warning", detail: "No console.", hint: "" }] as const;
  expect(await talk(2, { warnings, forced: ["A guest is cut off."] }, "yes")).toEqual({
    isMeant: true,
    said: expect.stringMatching(
      /gateway +10\.0\.0\.9 -> 10\.0\.0\.8.*restores \/etc\/first, \/etc\/second.*No console.*--force.*A guest.*Roll back run/,
    ),
  });
});

it("The rollback of an unfinished run names only the files of the phases that began", async () => {
  const { said } = await talk(1, null, "no");
  expect(said).toMatch(/phase 1 of 2.*restores \/etc\/first\..*without checks/);
});

it.each([
  [[], true],
  [["y", "yes"], true],
  [["y", "no"], false],
  [[null], false],
])("The answers %j mean %s", async (answers, isMeant) => {
  expect((await talk(2, null, ...answers)).isMeant).toBe(isMeant);
});
