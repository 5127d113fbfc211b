import { runChecks } from "../host-client/subcommands.js";
import type { RunContext } from "../rounds/context.js";
import { askEach } from "../rounds/round.js";
import type { RoundTrial } from "../rounds/trial.js";
import { waitUntil } from "../rounds/wait-until.js";
import type { RunPhase } from "../terms/run-program.js";
import { rulesOfPhase } from "../terms/run-rules.js";
import { messages } from "../wording/messages.js";
import { findIllness } from "./health.js";
import { awaitHeartbeats } from "./heartbeats.js";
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
 * Watches the first host of a guarded change before others follow, because Kubernetes keeps reporting a broken node as Ready for a while.
 * The end of the run covers every other phase.
 *
 * @returns whether the gate must run again.
 */
export async function watchFirstHost(
  run: RunContext,
  phase: RunPhase,
  mostSeconds: number,
): Promise<boolean> {
  const { clock, health } = run.ports;
  if (!rulesOfPhase(run.program, phase).soaks) return false;
  const startedMs = clock.monotonicMs();
  const reading = await health("all");
  if (reading.kind === "healthy" && reading.lagSeconds === undefined) return false;
  // Any other reading is newer than the gate that has passed.
  const seconds = (reading.kind === "healthy" ? reading.lagSeconds : undefined) ?? phase.gate.settleSeconds;
  if ((await awaitHeartbeats(run, mostSeconds)) !== "seen")
    await waitUntil(run, startedMs + Math.min(seconds, mostSeconds) * 1000, {
      for: messages.outlastingLag(),
    });
  return true;
}
