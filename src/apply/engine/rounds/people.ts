import { messages } from "../wording/messages.js";
import { leaveIfWished, type RunContext, secondsToFirst } from "./context.js";
import { extendTimers } from "./dead-men.js";
import { findChange } from "./find-change.js";
import { ABORTED, type Halt, halt } from "./halt.js";
import { firstFailure } from "./round.js";
import { extendServices } from "./services.js";
import type { RoundTrial } from "./trial.js";

/** What a person is asked, and how. */
export interface OperatorQuestion {
  readonly for: string;
  readonly ask: (withinMs: number) => Promise<boolean>;
}

/** So many deadlines may be spent on one question; after that nobody is waited for. */
const PATIENCE = 10;
const LOOK_MS = 500;
/** Each look at the hosts is a request to all of them. */
const LOOK_AT_HOSTS_MS = 5000;

/**
 * Waits for a person while hosts are armed: their dead-men are told again before half of their time is over, so that they fire when the
 * controller dies and not while somebody thinks. Bounded.
 */
export async function waitForPerson(
  run: RunContext,
  trial: RoundTrial,
  question: OperatorQuestion,
): Promise<"yes" | "no" | Halt> {
  const { clock, control, emit } = run.ports;
  const { deadlineSeconds } = run.program.policy;
  const untilMs = clock.monotonicMs() + deadlineSeconds * PATIENCE * 1000;
  const answers: boolean[] = [];
  const asked = question.ask(untilMs - clock.monotonicMs()).then((yes) => answers.push(yes));
  for (let lookedMs = clock.monotonicMs(); answers.length === 0; ) {
    leaveIfWished(run);
    if (control.wish() === "abort") return ABORTED;
    const secondsLeft = Math.round((untilMs - clock.monotonicMs()) / 1000);
    if (secondsLeft <= 0) return halt(messages.nobodyAnswered(deadlineSeconds * PATIENCE));
    emit({ kind: "waiting", for: question.for, secondsLeft });
    const lost = await extendInTime(run, trial);
    if (lost !== null) return lost;
    if (clock.monotonicMs() - lookedMs >= LOOK_AT_HOSTS_MS) {
      const change = await findChange(run, trial.record);
      if (change !== null) return halt(change);
      lookedMs = clock.monotonicMs();
    }
    await Promise.race([asked, clock.sleep(LOOK_MS)]);
  }
  // An abort takes the question away, and its answer may be here before the wish is looked at.
  if (control.wish() === "abort") return ABORTED;
  return answers[0] === true ? "yes" : "no";
}

/** Extends the dead-men of all hosts, and of the services that stand still beside them, where half of the time is over. */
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
