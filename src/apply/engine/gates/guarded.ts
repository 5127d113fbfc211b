import { runChecks } from "../host-client/subcommands.js";
import type { RunContext } from "../rounds/context.js";
import { askEach } from "../rounds/round.js";
import type { RoundTrial } from "../rounds/trial.js";
import type { RunPhase } from "../terms/run-program.js";
import { rulesOfPhase } from "../terms/run-rules.js";
import { messages } from "../wording/messages.js";
import { findIllness } from "./health.js";
import type { GateAnswer } from "./measure.js";

/** What the gate of a guarded phase requires besides its probes: a cluster that is as healthy as before, and the operator's checks. */
export async function inspectGuarded(
  run: RunContext,
  { record, steps }: RoundTrial,
): Promise<readonly string[]> {
  const ill = await findIllness(run);
  const checked = steps.flatMap(({ host, guarded }) => (guarded?.checks.length ? [host] : []));
  const replies = await askEach(run, checked, (to) => runChecks(to, record, run.program.policy.checkSeconds));
  const failed = [...replies].flatMap(([host, reply]) => {
    if (reply.kind !== "done") return [messages.notChecked(host, reply)];
    return reply.value === null ? [] : [messages.checkFailed(host, reply.value.line, reply.value.output)];
  });
  return ill === null ? failed : [ill, ...failed];
}

/** A host that is cut off fails every probe and health query, so its loss stands for all of them. */
export function explainFailure(
  { steps, expected }: RunPhase,
  { what, disagreements }: GateAnswer,
): readonly string[] {
  const lost = steps.flatMap(({ host }) => {
    const unsent = disagreements.filter(
      ({ cell, observed }) => cell.from === host && observed === "not-measured",
    );
    const due = expected.filter((cell) => cell.from === host && cell.expected !== "any");
    return unsent[0] !== undefined && unsent.length === due.length
      ? [messages.lostAfter(host, unsent[0].why)]
      : [];
  });
  return lost.length > 0 ? lost : what;
}

/**
 * How long the first host of a guarded change must stay healthy before others follow: Kubernetes keeps reporting a broken node as
 * Ready for a while. 0 for every other phase, which the end of the run covers.
 */
export async function findSoakSeconds(run: RunContext, phase: RunPhase): Promise<number> {
  if (!rulesOfPhase(run.program, phase).soaks) return 0;
  const reading = await run.ports.health("all");
  // Any other reading is newer than the gate that has passed, so that gate must run again.
  return reading.kind === "healthy" ? (reading.lagSeconds ?? 0) : phase.gate.settleSeconds;
}

/**
 * Cached neighbours and path MTUs would keep traffic to a broken host going for longer than the gate lasts. The changed hosts keep their
 * caches, because their ARP requests would refill those of the others. A host that does not answer is left to the gate.
 */
export async function forgetNeighbours(run: RunContext, { steps, expected }: RunPhase): Promise<void> {
  const senders = new Set(expected.map(({ from }) => from));
  for (const { host } of steps) senders.delete(host);
  await askEach(run, [...senders], ({ client }) => client.tell(["flush"]));
}
