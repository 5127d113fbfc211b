import { messages } from "../wording/messages.js";
import { leaveIfWished, type RunContext, secondsToFirst } from "./context.js";
import { findChange } from "./find-change.js";
import { ABORTED, type Halt, halt } from "./halt.js";
import { extendTimers } from "./rollback-timers.js";
import { firstFailure } from "./round.js";
import { extendServices } from "./services.js";
import type { RoundTrial } from "./trial.js";

/** A question for the operator, and how to ask it. */
export interface OperatorQuestion {
  readonly for: string;
  readonly ask: (withinMs: number) => Promise<boolean>;
}

/** How many deadlines may be spent on one question before the wait ends. */
const PATIENCE = 10;
const INSPECTION_MS = 500;
/** Each check of the hosts sends a request to all of them. */
const INSPECT_HOSTS_MS = 5000;

/**
 * Waits for the operator while hosts are armed. Their rollback timers are extended before half their time has passed, so that they fire
 * if the controller dies but not while the operator thinks. The wait is bounded.
 */
export async function waitForOperator(
  run: RunContext,
  trial: RoundTrial,
  question: OperatorQuestion,
): Promise<"yes" | "no" | Halt> {
  const { clock, control, emit } = run.ports;
  const { deadlineSeconds } = run.program.policy;
  const untilMs = clock.monotonicMs() + deadlineSeconds * PATIENCE * 1000;
  const answers: boolean[] = [];
  const asked = question.ask(untilMs - clock.monotonicMs()).then((yes) => answers.push(yes));
  for (let lookedMs = clock.monotonicMs(); answers.length === 0;) {
    leaveIfWished(run);
    if (control.wish() === "abort") return ABORTED;
    const secondsLeft = Math.round((untilMs - clock.monotonicMs()) / 1000);
    if (secondsLeft <= 0) return halt(messages.nobodyAnswered(deadlineSeconds * PATIENCE));
    emit({ kind: "waiting", for: question.for, secondsLeft });
    const lost = await extendInTime(run, trial);
    if (lost !== null) return lost;
    if (clock.monotonicMs() - lookedMs >= INSPECT_HOSTS_MS) {
      const change = await findChange(run, trial.record);
      if (change !== null) return halt(change);
      lookedMs = clock.monotonicMs();
    }
    await Promise.race([asked, clock.sleep(INSPECTION_MS)]);
  }
  // An abort cancels the question, whose answer may arrive before the request is checked.
  if (control.wish() === "abort") return ABORTED;
  return answers[0] === true ? "yes" : "no";
}

/** Extends the rollback timers of all hosts and of the stopped services, if half the time has passed. */
export async function extendInTime(run: RunContext, trial: RoundTrial): Promise<Halt | null> {
  const { record, steps } = trial;
  const { deadlineSeconds } = run.program.policy;
  const hosts = steps.map(({ host }) => host);
  const left = secondsToFirst(run, record, hosts);
  if (left !== null && left > deadlineSeconds / 2) return null;
  const failed = firstFailure(await extendTimers(run, record, hosts, deadlineSeconds), messages.notExtended);
  if (failed !== null) return halt(failed);
  const started = await extendServices(run);
  return started.length === 0 ? null : halt(messages.servicesStarted(started));
}
