import type { HostId } from "#model/index.js";
import { clearForRollback, isServer, settleAfterRollback, withRestartsOf } from "../cluster/around-phase.js";
import { isManualStepsDone } from "../journal/manual-steps.js";
import { confirmedHosts } from "../journal/where-it-stood.js";
import { askForIt } from "../rounds/ask-by-hand.js";
import { note, type RunContext, standingOf } from "../rounds/context.js";
import { isReadyAtSwitch } from "../rounds/switch-turn.js";
import type { RunPhase } from "../terms/run-program.js";
import { messages } from "../wording/messages.js";
import { rollBackPhase, type Trouble } from "./rollback.js";

/**
 * Rolls back one phase for good, including its manual steps. A member is not stopped or restarted for this unless the others are a
 * majority. If nodes restart in the run, earlier phases are rolled back only once the cluster is as it was before this one: a server
 * that is not back still needs its new address.
 *
 * @returns null if the rollback may continue; otherwise the reason.
 */
export async function leavePhase(run: RunContext, number: number, trouble: Trouble): Promise<string | null> {
  const planned = run.program.phases.find((each) => each.number === number);
  if (planned === undefined) return null;
  const phase = onRollback(planned);
  const confirmed = confirmedHosts(standingOf(run), number);
  // The others roll back by their timers anyway.
  const steps = phase.steps.filter(({ host }) => confirmed.has(host));
  if (!(await isReadyAtSwitch(run, { phase: number, way: "back", steps })))
    return messages.notReadyAtSwitch(number);
  const needed = confirmed.size > 0 ? await clearForRollback(run, phase) : null;
  if (needed !== null) return needed;
  await rollBackPhase(run, number, trouble);
  if (trouble.lockOuts.length > 0) return trouble.lockOuts.join("; ");
  await undoManualSteps(run, phase, trouble);
  const what = `cluster-on-way-back-${number}` as const;
  if (phase.turns === undefined || standingOf(run).notes.has(what)) return null;
  const troubled = new Set([...trouble.failed.keys(), ...trouble.silent]);
  if ([...troubled].some((host) => !isAgent(run, host))) return messages.notAllBack(number);
  const ill = await settleAfterRollback(
    run,
    withRestartsOf(phase, (host) => !troubled.has(host)),
  );
  if (ill === null) await note(run, what, messages.clusterAsBefore(number));
  return ill;
}

function isAgent({ program }: RunContext, host: HostId): boolean {
  const restartBatches = program.phases.flatMap((phase) => phase.turns ?? []);
  return restartBatches.some(
    (restartBatch) =>
      restartBatch.restarts.some((each) => each.host === host) && !isServer(host, restartBatch),
  );
}

function onRollback({ turns, ...phase }: RunPhase): RunPhase {
  if (turns === undefined) return phase;
  return {
    ...phase,
    turns: turns.map((restartBatch) => ({
      ...restartBatch,
      restarts: restartBatch.restartsBack ?? restartBatch.restarts,
    })),
  };
}

/**
 * Asks the operator to undo the manual steps of a phase. If they are not reported undone, the device is listed in `trouble` with what
 * to do.
 */
async function undoManualSteps(
  run: RunContext,
  { number, handwork }: RunPhase,
  trouble: Trouble,
): Promise<void> {
  if (handwork === undefined || !isManualStepsDone(run.ports.journal.entries(), number)) return;
  const isUndone = await askForIt(run, { phase: number, way: "back", steps: handwork.undo, differs: [] });
  if (isUndone) return;
  for (const host of handwork.hosts) trouble.failed.set(host, messages.notUndoneByHand(handwork.undo));
}
