import { contradiction } from "./compare-with-hosts.js";
import { conduct } from "./conduct.js";
import { carryConfirm, confirmAfterNewGate } from "./forward/confirming.js";
import { beginForward, goForward } from "./forward/forward.js";
import { closePhase } from "./forward/phase.js";
import { expectedBefore } from "./gates/gate.js";
import { agreeOnce, patienceOf } from "./gates/measure.js";
import type { JournalEntry } from "./journal/entry.js";
import { withTexts } from "./journal/texts.js";
import {
  claimedHosts,
  confirmedHosts,
  isRollbackAsked,
  type PhaseStanding,
  ROLL_BACK_ALL,
  type Standing,
  whereItStood,
} from "./journal/where-it-stood.js";
import { admitWaitingPods, hasCordoned } from "./kubernetes/drain-nodes.js";
import type { RunPorts } from "./ports/ports.js";
import { hasBegunBoots } from "./reboot/try-boots.js";
import { noTrouble, rollBackPhase } from "./rollback/rollback.js";
import { rollbackSteps } from "./rollback/rollback-steps.js";
import { claimHosts, giveBack, giveBackAndEnd, takeOver } from "./rounds/claims.js";
import { append, endRun, note, type RunContext, standingOf, whoWorks } from "./rounds/context.js";
import { halt } from "./rounds/halt.js";
import { askEach } from "./rounds/round.js";
import type { RunOutcome } from "./terms/outcome.js";
import type { RunPhase, RunProgram } from "./terms/run-program.js";
import { rulesOfRun } from "./terms/run-rules.js";
import { messages } from "./wording/messages.js";

/**
 * Brings an interrupted run to a consistent end, using the decisions in its journal and the hosts' current status. An undecided phase
 * is rolled back and restarted; a decided one is completed. A run that has ended is left alone.
 *
 * @param entries the verified journal, the same as in `ports.journal`.
 * @param limited the journal's program with other time limits.
 */
export async function resumeRun(
  entries: readonly JournalEntry[],
  ports: RunPorts,
  limited?: RunProgram,
): Promise<RunOutcome> {
  const standing = whereItStood(entries);
  if (standing === null) return noRun();
  if (standing.ended !== null && !isLeft(standing)) return standing.ended;
  const { program } = await withTexts(limited ?? standing.program, ports.persistText ?? (async () => null));
  return conduct(program, ports, async (run) => {
    const strange = await compareHosts(run, standing);
    if (strange !== null) return strange;
    await append(run, { kind: "resume", ...whoWorks(ports) });
    // The previous controller may have continued between the check and the takeover.
    const notHad = (await takeOver(run)) ?? (await compareHosts(run, standing));
    if (notHad !== null) return stayAsItWas(run, standing, notHad);
    return isFinal(standing.ended) ? giveBackAndEnd(run, standing.ended) : goOnWithAll(run, standing);
  });
}

async function goOnWithAll(run: RunContext, standing: Standing): Promise<RunOutcome> {
  const notHad = await claimMissing(run);
  return notHad === null ? goOn(run, standing) : stayAsItWas(run, standing, notHad);
}

/** Whether a run is unfinished, or still has hosts to unclaim. */
export function isLeft(standing: Standing): boolean {
  const { ended } = standing;
  if (ended?.kind === "taken-over") return false;
  return !isFinal(ended) || claimedHosts(standing).length > 0;
}

/** The outcome for a journal without a beginning. */
export function noRun(): RunOutcome {
  return { kind: "refused", why: messages.noRun(), hint: messages.noRunHint() };
}

/** Whether a run with this outcome has nothing left to do. */
function isFinal(ended: RunOutcome | null): ended is RunOutcome {
  switch (ended?.kind) {
    case undefined:
    case "left":
    case "unknown":
    case "rollback-incomplete":
      return false;
    case "done":
    case "rolled-back":
    case "kept":
    case "refused":
    case "locked":
    case "taken-over":
      return true;
  }
}

async function compareHosts(run: RunContext, standing: Standing): Promise<RunOutcome | null> {
  const replies = await askEach(run, run.program.hosts, ({ client }) => client.observe());
  const [why] = [...replies].flatMap(([host, reply]) =>
    reply.kind === "done" ? (contradiction(standing, host, reply.value) ?? []) : [],
  );
  return why === undefined ? null : { kind: "refused", why, hint: messages.strangeHint() };
}

/** Claims the hosts that the run is not certain to hold; if one claim fails, unclaims them. */
export async function claimMissing(run: RunContext): Promise<RunOutcome | null> {
  const { claims, phases } = standingOf(run);
  const missing = run.program.hosts.filter((host) => {
    const words = claims.get(host);
    return words?.get("claim") !== "done" || words.get("unclaim") !== undefined;
  });
  const notHad = missing.length === 0 ? null : await claimHosts(run, missing);
  if (notHad !== null) await giveBack(run, phases.size === 0 ? run.program.hosts : missing);
  return notHad;
}

/** If an attempt cannot get what it needs, a run that has changed something stays as it was: its previous outcome is recorded again. */
export async function stayAsItWas(
  run: RunContext,
  { phases, ended }: Standing,
  outcome: RunOutcome,
): Promise<RunOutcome> {
  if (phases.size === 0) return endRun(run, outcome);
  await note(run, "attempt", messages.attemptEnded(outcome));
  if (ended !== null) await endRun(run, ended);
  return outcome;
}

async function goOn(run: RunContext, standing: Standing): Promise<RunOutcome> {
  const all = standing.notes.get(ROLL_BACK_ALL);
  const isAsked = isRollbackAsked(run.ports.journal.entries());
  if (all !== undefined) return rollbackSteps(run, { why: all, scope: "all", isAsked });
  const begun = [...standing.phases.values()].sort((a, b) => a.number - b.number);
  const back = begun.find(({ decision }) => decision === "take-back");
  if (back !== undefined) return rollbackSteps(run, halt(back.why));
  const last = begun.at(-1);
  const phase = run.program.phases.find(({ number }) => number === last?.number);
  if (last === undefined || phase === undefined) return beginForward(run);
  const skipped = run.ports.isFetched === true ? findSkipped(run, standing, phase) : undefined;
  if (skipped !== undefined) return rollbackSteps(run, halt(messages.leftUndecided(skipped.number)));
  if (hasBegunBoots(run)) return goForward(run, phase.number + 1);
  return last.decision === "confirm" ? carryOn(run, phase) : beginAgain(run, phase, last);
}

/** Only an altered journal begins a phase before an earlier one is confirmed. The proof does not cover that order. */
function findSkipped({ program }: RunContext, standing: Standing, last: RunPhase): RunPhase | undefined {
  return program.phases.find(({ number, steps }) => {
    const confirmed = confirmedHosts(standing, number);
    return number < last.number && steps.some(({ host }) => !confirmed.has(host));
  });
}

async function carryOn(run: RunContext, phase: RunPhase): Promise<RunOutcome> {
  const confirm = run.ports.isFetched === true ? confirmAfterNewGate : carryConfirm;
  const halted = (await confirm(run, phase)) ?? (await closePhase(run, phase));
  if (halted !== null) return rollbackSteps(run, halted);
  const next = phase.number + 1;
  const differs = await differsFrom(run, next, phase);
  return differs === null ? goForward(run, next) : rollbackSteps(run, halt(differs));
}

async function beginAgain(run: RunContext, phase: RunPhase, stood: PhaseStanding): Promise<RunOutcome> {
  if (stood.hasFailedGate) return rollbackSteps(run, halt(messages.gateFailed(phase.number, [stood.why])));
  const why = messages.leftUndecided(phase.number);
  // Not a decision: a controller that resumes after this one must restart the phase too.
  await note(run, "begins-again", why);
  const trouble = noTrouble();
  await rollBackPhase(run, phase.number, trouble);
  if (trouble.failed.size > 0 || trouble.silent.size > 0) return rollbackSteps(run, halt(why));
  const differs = await differsFrom(run, phase.number, phase);
  return differs === null ? goForward(run, phase.number) : rollbackSteps(run, halt(differs));
}

/** Whether the network differs from what is expected before a phase. The earlier controller may have drained a node for what comes next. */
async function differsFrom(run: RunContext, number: number, phase: RunPhase): Promise<string | null> {
  const { phases, boots = [], policy } = run.program;
  const next = phases.find((each) => each.number === number)?.turns ?? boots[0]?.turn ?? [];
  for (const batch of [next].flat()) await admitWaitingPods(run, batch);
  const answer = await agreeOnce(run, {
    phase: number - 1,
    cells: expectedBefore(run, number),
    withinSeconds: Math.max(patienceOf(phase), hasCordoned(run) ? policy.healthTimeoutSeconds : 0),
    withQuorum: rulesOfRun(run.program).betweenPhases !== "stopped",
    endsOnAbort: true,
  });
  await note(run, "matrix-at-resume", answer.what.join("; "));
  return answer.passed ? null : messages.resumeDiffers(number, answer.what);
}
