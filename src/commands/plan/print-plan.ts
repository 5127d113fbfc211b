import { normalize } from "node:path";
import { quoted, shellQuote } from "#model/text/index.js";
import {
  listManualSteps,
  type NoPlanView,
  needsInvariants,
  type PlanDetails,
  type PlanView,
  renderPlanText,
  wrap,
} from "#output/results/index.js";
import type { CommandContext } from "#output/terminal/index.js";
import { allGuardedStepsOf } from "#plan/file/index.js";
import { isDuringTurn, renderQuorumPhase } from "#plan/steps/index.js";
import { recommendReboot } from "./recommend-reboot.js";

/** The files that the next command needs. */
interface SavedFiles {
  readonly output?: string;
  readonly runbook?: string;
  readonly fleet?: string;
}

/** Prints a plan, and `next` as its last line. */
export async function printPlan(
  plan: PlanView,
  details: PlanDetails,
  next: string | null,
  context: CommandContext,
): Promise<void> {
  const { style } = context;
  const text = renderPlanText(plan, style, details);
  const more = details.isVerbose ? undefined : MORE[plan.result];
  const reboot = recommendReboot(plan);
  await context.print([
    text,
    more === undefined ? "" : `${wrap(style.faint(`Use --verbose to see ${more}.`), style)}\n`,
    reboot === null ? "" : `${wrap(reboot, style)}\n`,
    repeatVerdict(text, context),
    next === null ? "" : `${next}\n`,
  ]);
}

const MORE: Partial<Record<PlanView["result"], string>> = {
  proved: "the diff, the rollback commands and what the proof assumes",
  guarded: "every command that runs as root, also in a rollback",
};

const SCREEN_LINES = 40;

/** The headline and the line below it again, which has the worst, if they have scrolled off the terminal. */
export function repeatVerdict(text: string, { isWatched }: CommandContext): string {
  if (!isWatched || text.split("\n").length <= SCREEN_LINES) return "";
  return `\n${text
    .split(/\n(?! )/, 2)
    .join("\n")
    .trimEnd()}\n`;
}

/** The line that says how to apply a plan; null if there is nothing to apply. */
export function describeNext(
  plan: PlanView,
  { output, runbook, fleet }: SavedFiles,
  { style }: CommandContext,
): string | null {
  if (plan.result === "nothing-to-do") return null;
  const next = (text: string): string => wrap(`Next:   ${text}`, style, 8);
  const isFound = fleet === undefined || normalize(fleet) === "pointsman.yaml";
  const files = `${shellQuote(output ?? "plan.json")}${isFound ? "" : ` --fleet ${shellQuote(fleet)}`}`;
  if (runbook !== undefined) return next(`Follow the steps in \`${runbook}\`.`);
  if (plan.caveats?.some(({ kind }) => kind === "hosts"))
    return next("Add or remove the hosts yourself, then run `pointsman verify`.");
  if (plan.hosts.length === 0 || needsRunbook(plan)) {
    return output === undefined
      ? next("Add `--runbook runbook.md`, then follow the steps in that file.")
      : `Next:   pointsman show ${files} --runbook`;
  }
  const isManual =
    listManualSteps(plan).length > renderQuorumPhase(plan, null, "forward").length ||
    plan.switchSteps?.some((step) => step.bond || isDuringTurn(step));
  const boot = bootOptionOf(plan);
  if (output !== undefined)
    return `Next:   pointsman apply ${files}${boot}${isManual ? "  # waits for you at each manual step" : ""}`;
  return next(
    `Save the plan with \`-o plan.json\`, then run \`pointsman apply ${files}${boot}\`.${isManual ? " It waits for you at each manual step." : ""}`,
  );
}

/** Without it, `apply` refuses new names for NICs. */
function bootOptionOf(plan: PlanView): string {
  return allGuardedStepsOf(plan).some(({ renames }) => renames !== undefined) ? " --reboot all" : "";
}

/** Whether a plan has steps that only a person can carry out. */
export function needsRunbook({ caveats = [] }: Pick<PlanView, "caveats">): boolean {
  return caveats.some(({ kind }) => kind === "runbook-only" || kind === "hosts");
}

/** What to do if there is no plan. */
export function adviseOnNoPlan(
  none: NoPlanView,
  options: { readonly strategy: string; readonly verbose?: true; readonly snapshot?: string },
): string {
  const { result, flows, findings, tried } = none;
  const hasMore = options.verbose !== true && flows.length + findings.length + tried.length > 0;
  const advice = (text: string): string => `${text}${hasMore ? " `--verbose` shows the details." : ""}`;
  if (tried.length > 0 && options.strategy !== "auto")
    return advice("Only one strategy was tried. Omit `--strategy` to try all of them.");
  if (result === "refused" && tried.length > 0)
    return advice(
      "Plan the change in smaller steps, or pass `--strategy full-stop` in a maintenance window.",
    );
  if (none.missingTools !== undefined)
    return advice(
      `Install ${quoted(none.missingTools)} there, run \`pointsman collect\` as root, and plan again.`,
    );
  if (none.isGuardable)
    return advice("Run the same command with `--guarded`, or leave that part out of the change.");
  if (result === "refused" && needsInvariants(none))
    return advice("Fix the cause or add those invariants, and run the same command again.");
  if (result === "refused") return advice("Fix the cause and run the same command again.");
  if (result !== "unknown")
    return advice(
      "Split the change into smaller ones, or exempt traffic that may be interrupted with an `expect: free` invariant.",
    );
  return advice(
    flows.length > 0 && options.snapshot === undefined
      ? "Add `--refresh` to plan from the live state, or leave out the part that cannot be checked."
      : "Resolve this or leave that part out of the change, then run the same command again.",
  );
}
