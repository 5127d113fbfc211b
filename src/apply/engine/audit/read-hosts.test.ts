import { scenes } from "../../../../test/rollout/scene.js";
import { GUARDED, H1, step } from "../../../../test/rollout/scene-parts.js";
import { applyAll, armAll, nextTrial } from "../forward/arming.js";
import type { HostAudit } from "../ports/host-audit.js";
import { note, type RunContext } from "../rounds/context.js";
import type { RunPhase } from "../terms/run-program.js";
import { openAudit } from "./close-audit.js";

/** Returns what the audit learns of h1: whether it was read, and who is at work from then on. */
function auditing(meanwhile?: (run: RunContext) => Promise<void>) {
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
    await meanwhile?.(run);
    await armAll(run, trial);
    await applyAll(run, trial);
    return learnt.join("; ");
  };
}

const READ_AGAIN = "read, others; read, proved; read, others";

scenes(
  "The first reading of a host",
  auditing(),
  {},
  {
    "also serves a step that follows at once": [{}, { result: "read, others; proved; read, others" }],
    "does not if arming takes long": [{ takes: { arm: 6 } }, { result: READ_AGAIN }],
    "does not if another host's step comes first": [
      { policy: { order: "one-by-one" }, phases: [{ steps: [step("h2"), step("h1")] }] },
      { result: READ_AGAIN },
    ],
    "does not serve a guarded step, whose arming runs scripts": [
      { phases: [{ steps: [step("h1", { guarded: GUARDED })] }] },
      { result: "read, others; read, guarded; read, others" },
    ],
  },
);

scenes(
  "After the operator's hook, a host",
  auditing((run) => note(run, "hook-before", "It has ended.")),
  {},
  { "is read again before its step": [{}, { result: READ_AGAIN }] },
);
