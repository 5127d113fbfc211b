import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type CommandContext, checkWatchOptions, EXIT, withKeptSshConfig } from "#output/terminal/index.js";
import { streamPlanFile } from "#plan/file/index.js";
import { warnOfIdleNames } from "../plan/idle-names.js";
import { type MadePlan, makePlan } from "../plan/make-plan.js";
import { describeNextStep } from "../plan/next-step.js";
import type { PlanOptions } from "../plan/plan-options.js";
import { needsRunbook } from "../plan/print-plan.js";
import type { Attendance } from "../plan/settle-with-operator.js";
import { type ApplyOptions, isAttended, type OwnRequest, readRequest } from "./apply-options.js";
import { askToAccept, plainPrompt } from "./ask.js";
import { runPlanFile } from "./run-plan-file.js";

/** Reads the hosts, plans, shows the plan and applies it. If it does not come to a run, the output is that of `plan`. */
export async function applyChange(given: ApplyOptions & PlanOptions, context: CommandContext): Promise<void> {
  const reached = withKeptSshConfig(given, context);
  // A wrong option is reported before any host is contacted.
  const request = readRequest("", reached);
  checkWatchOptions(reached);
  const planning = given.events === "-" ? printingToNotes(context) : context;
  const made = await makePlan(
    {
      ...reached,
      ...((given.snapshot ?? given.toSnapshot) === undefined && { refresh: true }),
      ...attendanceOf(given, context),
      hasBoots: given.reboot !== undefined,
    },
    planning,
  );
  if (made === null) return;
  const { file } = made;
  const refusal = describeRefusal(made, request, planning);
  if (refusal !== null) context.exitWith(EXIT.refused);
  if (refusal !== null || file.result === "nothing-to-do") {
    // A run does this itself, for the names that neither it nor its plan has.
    warnOfIdleNames(made.result, given, context);
    if (given.json !== true) return await made.print(refusal ?? describeNextStep(made, planning), planning);
    if (refusal !== null) context.note(`${refusal}\n`);
    return await context.print(streamPlanFile(file));
  }
  await made.print("", given.json === true ? printingToNotes(context) : planning);
  const { fleet } = made.options;
  const options = { ...reached, ...(fleet !== undefined && { fleet }) };
  // The run keeps its own copy of the plan.
  const folder = mkdtempSync(join(tmpdir(), "pointsman-plan-"));
  try {
    const path = join(folder, "plan.json");
    await context.print(streamPlanFile(file), path);
    await runPlanFile({ path, kind: "fresh", given, options }, context);
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}

function attendanceOf(options: ApplyOptions, context: CommandContext): Attendance {
  return {
    offersGuarded: options.yes !== true,
    ...(isAttended(options) && { mayAccept: (stops) => askToAccept(stops, plainPrompt(context)) }),
  };
}

/** The last line of a plan that is not applied; null if it may be. */
function describeRefusal(made: MadePlan, { guarded }: OwnRequest, context: CommandContext): string | null {
  if (!made.isAccepted || needsRunbook(made.file)) return describeNextStep(made, context);
  if (made.file.result === "guarded" && guarded !== true)
    return "Next:   Nothing was changed. To apply a guarded plan with `--yes`, add `--guarded`.";
  return null;
}

/** Keeps standard output free for the report or the events. */
function printingToNotes(context: CommandContext): CommandContext {
  const print: CommandContext["print"] = async (text, file, place) =>
    file === undefined ? context.terminal.write([...text].join("")) : context.print(text, file, place);
  return { ...context, print, style: context.terminal.style, isWatched: false };
}
