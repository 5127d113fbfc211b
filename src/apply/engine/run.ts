import { conduct } from "./conduct.js";
import { beginForward } from "./forward/forward.js";
import { withoutTexts } from "./journal/texts.js";
import type { RunPorts } from "./ports/ports.js";
import { claimHosts, giveBackAndEnd } from "./rounds/claims.js";
import { append, whoWorks } from "./rounds/context.js";
import type { RunOutcome } from "./terms/outcome.js";
import type { RunProgram } from "./terms/run-program.js";
import { messages } from "./wording/messages.js";

/**
 * Runs a program as docs/apply.md describes: every changed host ends in the desired state or as it was. Resolves with the
 * outcome, even if the operator leaves; rejects only for bugs. The journal must be empty: a run that has started is resumed instead.
 *
 * One window cannot be closed unless the hosts talk to each other (two generals). If the controller dies for good between the decision
 * to confirm and the last confirmation, confirmed hosts keep the change and the others' timers roll it back. The phase's proof covers
 * each such state, and a resuming controller brings all hosts in line with the decision.
 */
export async function runProgram(program: RunProgram, ports: RunPorts): Promise<RunOutcome> {
  if (ports.journal.entries().length > 0) {
    return { kind: "refused", why: messages.journalNotEmpty(), hint: messages.resumeHint() };
  }
  return conduct(program, ports, async (run) => {
    await append(run, { kind: "begin", program: withoutTexts(program), ...whoWorks(ports) });
    const notHad = await claimHosts(run, program.hosts);
    return notHad === null ? beginForward(run) : giveBackAndEnd(run, notHad);
  });
}
