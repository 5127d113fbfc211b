import { lookAtTurns } from "../cluster/look-at-turns.js";
import { type GateAnswer, passGate } from "../gates/measure.js";
import { isHandworkDone } from "../journal/handwork.js";
import { askForIt } from "../rounds/ask-by-hand.js";
import { append, isAborted, note, type RunContext } from "../rounds/context.js";
import { ABORTED, type Halt, halt } from "../rounds/halt.js";
import type { Handwork, RunPhase } from "../terms/run-program.js";
import { messages } from "../wording/messages.js";

/** Whoever said too early that it is done wants to know soon, and says it again. */
const FEEDBACK_SECONDS = 25;

/**
 * Has a person do the part of a phase that no host can, and measures that it is done; where it is not, says so and asks again. Never goes on
 * without the person's word. What a journal says to be done is measured and not asked for again.
 */
export async function doHandwork(run: RunContext, phase: RunPhase): Promise<Halt | null> {
  const { handwork, number } = phase;
  if (handwork === undefined) return null;
  let differs: readonly string[] = [];
  for (let isAsked = isHandworkDone(run.ports.journal.entries(), number); ; isAsked = false) {
    if (!isAsked) {
      const question = { phase: number, way: "there", steps: handwork.steps, differs } as const;
      if (!(await askForIt(run, question))) return whyNot(run, phase);
    }
    const answer = await measureIt(run, phase, handwork);
    if (answer.passed) return null;
    if (run.ports.control.wish() !== "go-on") return whyNot(run, phase);
    differs = answer.what;
  }
}

function whyNot(run: RunContext, { number }: RunPhase): Halt {
  return isAborted(run) ? ABORTED : halt(messages.notDoneByHand(number));
}

async function measureIt(
  run: RunContext,
  phase: RunPhase,
  { expected, hosts }: Handwork,
): Promise<GateAnswer> {
  const { consecutive, settleSeconds, timeoutSeconds } = phase.gate;
  const seconds = Math.min(timeoutSeconds, settleSeconds + FEEDBACK_SECONDS);
  const isOnNodes = hosts.some((host) => run.program.hosts.includes(host));
  const answer = await passGate(run, {
    phase: phase.number,
    cells: expected,
    consecutive,
    settleSeconds,
    untilMs: run.ports.clock.monotonicMs() + seconds * 1000,
    withQuorum: run.program.strategy !== "full-stop",
    endsOnAbort: true,
    ...(isOnNodes ? { lookAtCluster: () => lookAtTurns(run, phase, "after") } : {}),
  });
  // A failed gate would end the phase for whoever resumes; here somebody mends it.
  if (answer.passed && phase.steps.length === 0)
    await append(run, { kind: "gate", phase: phase.number, passed: true, what: answer.what });
  else await note(run, "matrix-by-hand", answer.what.join("; "));
  return answer;
}
