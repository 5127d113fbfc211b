import type { PreflightCheck, RunProgram } from "#apply/engine/index.js";
import {
  describeBlastRadius,
  describeChecks,
  gapLines,
  shortDigest,
  type TextStyle,
  viewPlan,
} from "#output/results/index.js";
import { orFail, type RunWatch, sayOfRun } from "#output/terminal/index.js";
import { replayPlan } from "#plan/file/index.js";
import { loadPlan } from "#workspace/index.js";
import { deriveGaps } from "../show/derive-caveats.js";

/** Which plan somebody agrees to, and where. */
export interface ConsentOptions {
  /** Of the plan file. */
  readonly path: string;
  /** Whether it was given beforehand, with `--yes`. */
  readonly isGiven: boolean;
  readonly watch: Pick<RunWatch, "ask" | "isInterrupted" | "progress">;
  readonly style: TextStyle;
}

/**
 * Asks whether a run may begin: shows the checks that were not fine and what the plan leaves to the operator, names what the plan reaches and has the
 * beginning of its digest typed, so that no habit of the fingers says yes to the wrong plan. That etcd has no member to spare meanwhile is a question of
 * its own. An interrupt is a no.
 */
export function consent({
  path,
  isGiven,
  watch,
  style,
}: ConsentOptions): (program: RunProgram, checks: readonly PreflightCheck[]) => Promise<boolean> {
  return async (program, checks) => {
    const { progress } = watch;
    for (const line of describeChecks(checks, style)) progress.say(line);
    if (watch.isInterrupted()) return false;
    const shown = loadPlan(path);
    sayCaveats(shown, watch);
    sayRisks(program, watch);
    if (isGiven) return true;
    const read = orFail(shown);
    const plan = viewPlan(read.plan, replayPlan(read));
    if (plan.digest !== program.planDigest) {
      progress.say(sayOfRun.planChanged());
      return false;
    }
    progress.say(sayOfRun.blastRadius(describeBlastRadius(plan, program.hosts.length), plan.digest));
    if (!(await askDigest(plan.digest, watch))) return false;
    return (
      program.tightClusters === undefined || (await watch.ask(sayOfRun.noSpareQuestion()))?.trim() === "yes"
    );
  };
}

async function askDigest(digest: string, watch: ConsentOptions["watch"]): Promise<boolean> {
  const wanted = shortDigest(digest);
  const answer = await watch.ask(sayOfRun.digestQuestion(wanted.length));
  const isMeant = answer?.replace(/^sha256:/, "").startsWith(wanted) === true;
  if (answer !== null && !isMeant) watch.progress.say(sayOfRun.wrongDigest());
  return isMeant;
}

/** What whoever agrees has to know, and has perhaps not read in the plan. */
const TOLD: readonly string[] = ["rules", "pins", "unsupported"];

function sayCaveats(shown: ReturnType<typeof loadPlan>, { progress }: ConsentOptions["watch"]): void {
  if (!shown.ok) return;
  const { caveats = [] } = shown.value.plan;
  for (const line of gapLines({ gaps: deriveGaps(shown.value) })) progress.say(line);
  for (const { kind, message } of caveats) if (TOLD.includes(kind)) progress.say(message);
}

function sayRisks({ tightClusters, policy }: RunProgram, { progress }: ConsentOptions["watch"]): void {
  if (tightClusters !== undefined) progress.say(sayOfRun.noSpare(tightClusters));
  if (policy.drains === true) progress.say(sayOfRun.drainLoses());
}
