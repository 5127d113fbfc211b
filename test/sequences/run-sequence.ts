import { appendFileSync, writeFileSync } from "node:fs";
import { Site } from "../everyday/site.js";
import { violated } from "./conditions.js";
import { catchUp, doJob } from "./do-job.js";
import { mixedSite } from "./mixed-site.js";
import { rollBack } from "./roll-back.js";
import { FATAL, Session, SKIPPED, type StepResult } from "./session.js";
import { describeStep, type Sequence, type SequenceStep } from "./steps.js";
import { HOST_OF_WAY } from "./way-in.js";

export interface SequenceSettings {
  /** The built checkout whose program is judged. */
  readonly checkout: string;
  /** The file that gets each command with its output. */
  readonly log: string;
  /** Asked before each step. */
  readonly goesOn: () => boolean;
  /** Gets a few lines for each step. */
  readonly say: (text: string) => void;
  /** Aborting it removes the site, whatever is running. */
  readonly signal?: AbortSignal;
}

export interface JudgedStep extends StepResult {
  readonly step: SequenceStep;
  /** Its place among the steps of the sequence, from 0. */
  readonly index: number;
  readonly seconds: number;
}

/** Boots a site, runs the steps in one directory, and removes the site. It ends early if the site is broken or stays locked. */
export async function runSequence(
  sequence: Sequence,
  settings: SequenceSettings,
): Promise<readonly JudgedStep[]> {
  const { checkout, log, signal } = settings;
  writeFileSync(log, "");
  const site = new Site(mixedSite(sequence, checkout), log);
  const judged: JudgedStep[] = [];
  const aborted = new Promise<void>((resolve) => signal?.addEventListener("abort", () => resolve()));
  try {
    await site.boot();
    if (signal?.aborted !== true)
      await Promise.race([judgeSteps(site, sequence, settings, (step) => judged.push(step)), aborted]);
    return [...judged];
  } finally {
    await site.remove();
  }
}

async function judgeSteps(
  site: Site,
  sequence: Sequence,
  { checkout, log, goesOn, say }: SequenceSettings,
  keep: (step: JudgedStep) => void,
): Promise<void> {
  await site.init();
  const session = new Session(site, checkout, sequence);
  const [unfit] = await session.checkAccess();
  if (unfit !== undefined) throw new Error(`The site did not boot properly: ${unfit.details.join("; ")}`);
  for (const [index, step] of sequence.steps.entries()) {
    if (!goesOn()) return;
    if (step.kind === "untidy" && step.what === "switched-off" && step.host === HOST_OF_WAY[sequence.wayIn])
      continue;
    const title = `Step ${index + 1}: ${describeStep(step)}`;
    appendFileSync(log, `===== ${title}\n\n`);
    const started = performance.now();
    const result = await runStep(session, step);
    const judged = { ...result, step, index, seconds: Math.round((performance.now() - started) / 1000) };
    const text = `${title}${renderResult(judged)}`;
    appendFileSync(log, `===== ${text}\n\n`);
    say(text);
    keep(judged);
    if (result.violations.some(({ condition }) => FATAL.includes(condition)) || result.leavesSiteMixed)
      return;
  }
}

async function runStep(session: Session, step: SequenceStep): Promise<StepResult> {
  if (step.kind === "job") return doJob(session, step);
  if (step.kind === "rollback") return rollBack(session, step.age);
  const changes = await session.untidiness.make(step);
  const violations = [...violated("reboot", changes), ...(await session.checkAccess())];
  if (violations.length === 0 && step.what === "switched-on") return catchUp(session, step.host);
  return { ...SKIPPED, violations };
}

function renderResult({ step, ending, isSafe, remedies, violations, seconds }: JudgedStep): string {
  const advice = remedies.length === 0 ? "" : ` (${remedies.join("; ")})`;
  const result =
    step.kind === "untidy" && ending === "skipped"
      ? ""
      : `: ${isSafe ? "safe, " : ""}${ending}${advice}, ${seconds} s`;
  const lines = violations.flatMap(({ condition, details }) => [
    `\n  VIOLATION ${condition}`,
    ...details.map((detail) => `\n    ${detail}`),
  ]);
  return `${result}${lines.join("")}`;
}
