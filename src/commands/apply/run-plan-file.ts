import type { RunReport } from "#apply/engine/index.js";
import type { WaivableStop } from "#model/index.js";
import { plural } from "#model/text/index.js";
import { renderJson } from "#output/results/index.js";
import {
  type CommandContext,
  EXIT,
  exitOfRun,
  orFail,
  printReport,
  RunWatch,
} from "#output/terminal/index.js";
import { syncAfterRun } from "../checkout/sync-run.js";
import { apply } from "./apply.js";
import { type ApplyOptions, isAttended, readRequest } from "./apply-options.js";
import { askToAccept, promptOf } from "./ask.js";
import { consent } from "./consent.js";

/** A plan file to apply. */
export interface PlanToRun {
  readonly path: string;
  /** `fresh`: this command has just made and shown it. */
  readonly kind: "saved" | "fresh";
  /** As the operator wrote them. */
  readonly given: ApplyOptions;
  /** With the fleet file and the SSH config that were found by default. */
  readonly options: ApplyOptions;
}

/** Asks for consent, applies the plan, prints the report, sets the exit code and updates the checkout. */
export async function runPlanFile(
  { path, kind, given, options }: PlanToRun,
  context: CommandContext,
): Promise<void> {
  const request = readRequest(path, options);
  const watch = new RunWatch(options, context);
  const { style } = context.terminal;
  const isGiven = !isAttended(options);
  const mayBegin = consent({ path, isGiven, isShown: kind === "fresh", watch, style });
  const mayAccept = async (stops: readonly WaivableStop[]): Promise<boolean> =>
    !isGiven && !watch.isInterrupted() && askToAccept(stops, promptOf(watch));
  const result = await watch.carryOut(() =>
    apply({ ...watch.surroundings, ...request, tell: watch.progress.say, mayAccept, mayBegin }),
  );
  if (!result.ok && result.error.waivable !== undefined && watch.isInterrupted())
    return context.exitWith(EXIT.interrupted);
  const report = orFail(result);
  if (options.check === true) return context.print(renderChecked(report, options, context));
  const isDeclined = report.folder === "";
  await printReport(report, options, context, isDeclined ? [] : undefined);
  const isCalledOff = report.outcome.kind === "refused" && watch.isInterrupted();
  context.exitWith(isCalledOff ? EXIT.interrupted : exitOfRun(report));
  await syncAfterRun(report, given, context, kind);
}

/** A failed check is a failure, as without `--check`, so this is the result of a run that could start. */
function renderChecked({ checks }: RunReport, { json }: ApplyOptions, { style }: CommandContext): string {
  if (json === true) return renderJson({ result: "ready", checks });
  const warnings = checks.filter(({ outcome }) => outcome === "warning").length;
  const rest = warnings === 0 ? "" : `, with ${plural(warnings, "warning")}`;
  return `${style.green("Ready:")} The pre-flight checks passed${rest}. Nothing was changed.\n`;
}
