import { scenes } from "../../../../test/rollout/scene.js";
import { GUARDED, H1, step } from "../../../../test/rollout/scene-parts.js";
import { applyAll, armAll, nextTrial } from "../forward/arming.js";
import type { HostAudit } from "../ports/host-audit.js";
import type { RunContext } from "../rounds/context.js";
import type { RunPhase } from "../terms/run-program.js";
import { openAudit } from "./close-audit.js";

/** Returns what the audit learns of h1: whether it was read, and who is at work from then on. */
function auditing() {
  return async (given: RunContext, phase: RunPhase): Promise<string> => {
    const learnt: string[] = [];
    const audit: HostAudit = {
      begin: () => undefined,
      record: (host, answer, next) => {
        if (host === H1) learnt.push(answer === null ? next : `read, ${next}`);
      },
      takeNarrowed: () => [],
      hasRead: () => true,
      judge: async () => ({ faults: [], remarks: [] }),
    };
    const run = { ...given, ports: { ...given.ports, audit } };
    const trial = nextTrial(run, phase, phase.steps);
    await openAudit(run);
    await armAll(run, trial);
    await applyAll(run, trial);
    return learnt.join("; ");
  };
}

scenes(
  "A host is read again between its arming and",
  auditing(),
  {},
  {
    "a proved step that follows at once, so that the step is not blamed for what others did meanwhile": [
      {},
      { result: "read, others; read, proved; read, others" },
    ],
    "a guarded step": [
      { phases: [{ steps: [step("h1", { guarded: GUARDED })] }] },
      { result: "read, others; read, guarded; read, others" },
    ],
  },
);
