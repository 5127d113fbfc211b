import { scenes } from "../../../test/rollout/scene.js";
import { CLAIMED, FAILED } from "../../../test/rollout/scene-parts.js";
import type { RunContext } from "./rounds/context.js";
import { runProgram } from "./run.js";
import type { RunOutcome } from "./terms/outcome.js";
import { messages } from "./wording/messages.js";

function onNewJournal({ program, ports }: RunContext): Promise<RunOutcome> {
  return runProgram(program, {
    ...ports,
    journal: { ...ports.journal, entries: () => ports.journal.entries().slice(1) },
  });
}

scenes(
  "A new run",
  onNewJournal,
  {},
  {
    "goes from its claims to its end": [
      {},
      {
        result: { kind: "done" },
        journal:
          "begin, claim h1, claim h2, health-before, gate 0 passed, arm p1, switch p1, gate 1 passed, decision 1 confirm, confirm p1, final-matrix, unclaim, end done",
      },
    ],
    "rolls back a phase that fails": [
      { answers: { "h2 switch": [FAILED] } },
      { result: { kind: "rolled-back", why: "Cannot apply the change on `h2`: broken" } },
    ],
    "frees its hosts if one is locked": [
      { answers: { "h2 claim": [CLAIMED] } },
      {
        result: { kind: "locked", by: "other" },
        journal: "begin, claim h1, claim h2:refused, unclaim h1, end locked",
      },
    ],
    "needs an empty journal": [
      { past: "claim" },
      {
        result: { kind: "refused", why: messages.journalNotEmpty(), hint: messages.resumeHint() },
        requests: "",
      },
    ],
  },
);
