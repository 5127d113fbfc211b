import { answerName, type ManualStepsQuestion, questionName } from "../journal/manual-steps.js";
import { messages } from "../wording/messages.js";
import { leaveIfWished, note, type RunContext, shareJournal } from "./context.js";
import { extendServices } from "./services.js";

/** Nothing is armed while the operator walks to a device; a day is always enough. */
const PATIENCE_SECONDS = 86_400;

const INSPECTION_MS = 500;

/** Asks the operator to do or undo something, and journals the question and answer. Returns whether it was reported done. */
export async function askForIt(run: RunContext, question: ManualStepsQuestion): Promise<boolean> {
  const detail = messages.askedByHand(question);
  const { phase, way, isAhead } = question;
  await note(run, isAhead ? `asked-if-ready-${phase}` : questionName(question), detail);
  await shareJournal(run);
  if (!(await waitForIt(run, question, detail))) return false;
  await note(run, isAhead ? "ready-at-switch" : answerName(phase, way), run.ports.by ?? "");
  await shareJournal(run);
  return true;
}

/**
 * Stopped services would start by themselves, so their timers are extended meanwhile. During rollback an abort request is already being
 * honoured.
 */
async function waitForIt(run: RunContext, question: ManualStepsQuestion, detail: string): Promise<boolean> {
  const { clock, control, emit } = run.ports;
  const untilMs = clock.monotonicMs() + PATIENCE_SECONDS * 1000;
  const answers: boolean[] = [];
  const asked = (control.isDone?.(question, PATIENCE_SECONDS * 1000) ?? Promise.resolve(false)).then(
    (isDone) => answers.push(isDone),
  );
  for (let extendedMs = clock.monotonicMs(); answers.length === 0;) {
    leaveIfWished(run);
    const nowMs = clock.monotonicMs();
    if (nowMs >= untilMs || (question.way === "there" && control.wish() === "abort")) return false;
    emit({ kind: "waiting", for: detail, secondsLeft: Math.round((untilMs - nowMs) / 1000) });
    if (nowMs - extendedMs > run.program.policy.deadlineSeconds * 500) {
      await extendServices(run);
      extendedMs = nowMs;
    }
    await Promise.race([asked, clock.sleep(INSPECTION_MS)]);
  }
  return answers[0] === true;
}
