import type { PreflightCheck, RunProgram } from "#apply/engine/index.js";
import {
  describeBlastRadius,
  describeChecks,
  downLines,
  fixLines,
  listPlanChanges,
  type PlanView,
  renderGuardedText,
  renderPlanChanges,
  renderStages,
  shortDigest,
  type TextStyle,
  verdictLines,
  viewPlan,
  wordVerdict,
} from "#output/results/index.js";
import { orFail, type RunWatch, sayOfRun } from "#output/terminal/index.js";
import { type Gap, replayPlan } from "#plan/file/index.js";
import { findStages, type NamedStage } from "#plan/story/index.js";
import { loadPlan } from "#workspace/index.js";
import { deriveGaps } from "../show/derive-caveats.js";

/** The plan that the operator is asked to approve, and where to ask. */
export interface ConsentOptions {
  /** The path of the plan file. */
  readonly path: string;
  /** Whether consent was given in advance with `--yes`. */
  readonly isGiven: boolean;
  /** Whether this command has just printed the plan, so that it cannot be the wrong one. */
  readonly isShown?: boolean;
  readonly watch: Pick<RunWatch, "ask" | "isInterrupted" | "progress">;
  readonly style: TextStyle;
}

/**
 * Shows what the plan changes and its warnings, then asks. For a saved plan, the answer is the start of its digest, so that a reflexive
 * "yes" cannot apply the wrong file. If etcd has no spare member, that is a second question. An interrupt means no.
 */
export function consent({
  path,
  isGiven,
  isShown = false,
  watch,
  style,
}: ConsentOptions): (program: RunProgram, checks: readonly PreflightCheck[]) => Promise<boolean> {
  return async (program, checks) => {
    const { progress } = watch;
    if (watch.isInterrupted()) return false;
    const shown = loadPlan(path);
    const gaps = shown.ok ? deriveGaps(shown.value) : [];
    const plan = viewChecked(shown, gaps, program);
    const stages = plan === null ? [] : findStages(plan);
    progress.expect(stages);
    const unseen = isShown ? null : plan;
    sayChanges(unseen, watch, style);
    for (const line of describeChecks(checks, style, program.isOfRoutes)) progress.say(line);
    sayVerdict(unseen, watch);
    sayRisks(program, watch);
    if (isGiven) return true;
    if (plan === null) {
      orFail(shown);
      progress.say(sayOfRun.planChanged());
      return false;
    }
    return askOperator(program, { plan, stages }, { watch, style, isShown });
  };
}

/** Null if the file no longer holds the plan that was checked. */
function viewChecked(
  shown: ReturnType<typeof loadPlan>,
  gaps: readonly Gap[],
  { planDigest, boots = [] }: RunProgram,
): PlanView | null {
  return shown.ok && shown.value.plan.digest === planDigest
    ? {
        ...viewPlan({ ...shown.value.plan, gaps: [...gaps] }, replayPlan(shown.value)),
        hasBoots: boots.length > 0,
      }
    : null;
}

function sayChanges(plan: PlanView | null, { progress }: ConsentOptions["watch"], style: TextStyle): void {
  if (plan === null) return;
  const changes = renderPlanChanges(listPlanChanges(plan), style);
  if (changes.length > 0) progress.print(["", ...changes, ""].join("\n"));
  if (plan.guarded !== undefined) progress.print(`${renderGuardedText(plan, style, true)}\n`);
}

async function askOperator(
  { hosts, tightClusters, boots }: RunProgram,
  { plan, stages }: { readonly plan: PlanView; readonly stages: readonly NamedStage[] },
  { watch, style, isShown }: Required<Pick<ConsentOptions, "watch" | "style" | "isShown">>,
): Promise<boolean> {
  const outline = isShown ? "" : renderStages(plan, stages, style);
  if (outline !== "") watch.progress.print(`\n${outline}\n`);
  watch.progress.say(
    sayOfRun.blastRadius(describeBlastRadius(plan, hosts.length, boots), isShown ? null : plan.digest),
  );
  if (!(await (isShown ? askYes(plan, watch) : askDigest(plan.digest, watch)))) return false;
  return tightClusters === undefined || (await watch.ask(sayOfRun.noSpareQuestion()))?.trim() === "yes";
}

async function askYes({ result }: PlanView, watch: ConsentOptions["watch"]): Promise<boolean> {
  return (await watch.ask(sayOfRun.applyQuestion(result === "guarded")))?.trim().toLowerCase() === "yes";
}

async function askDigest(digest: string, watch: ConsentOptions["watch"]): Promise<boolean> {
  const wanted = shortDigest(digest);
  const answer = await watch.ask(sayOfRun.digestQuestion(wanted.length));
  const isMeant = answer?.replace(/^sha256:/, "").startsWith(wanted) === true;
  if (answer !== null && !isMeant) watch.progress.say(sayOfRun.wrongDigest());
  return isMeant;
}

/** Caveats that the approver must know and may not have read in the plan. */
const TOLD: readonly string[] = [
  "rules",
  "loss",
  "cut-off",
  "pins",
  "owner",
  "unsupported",
  "policy-gap",
  "failed-starts",
  "ha",
  "quorum-moves",
];

function sayVerdict(plan: PlanView | null, { progress }: ConsentOptions["watch"]): void {
  if (plan === null) return;
  const { caveats = [] } = plan;
  for (const line of [...verdictLines(wordVerdict(plan)), ...downLines(plan.down), ...fixLines(plan)])
    progress.say(line);
  for (const { kind, message } of caveats) if (TOLD.includes(kind)) progress.say(`Warning: ${message}`);
}

function sayRisks(
  { tightClusters, policy, boots = [] }: RunProgram,
  { progress }: ConsentOptions["watch"],
): void {
  if (tightClusters !== undefined) progress.say(sayOfRun.noSpare(tightClusters));
  if (policy.drains === true) progress.say(sayOfRun.drainLoses());
  const drains = boots.some(({ turn }) => turn !== undefined);
  if (boots.length > 0)
    progress.say(
      sayOfRun.reboots(
        boots.map(({ host }) => host),
        drains,
      ),
    );
}
