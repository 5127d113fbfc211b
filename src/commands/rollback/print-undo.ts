import { join } from "node:path";
import { attemptRun, fetchRun, readRun } from "#apply/prepare/index.js";
import { invertPlan } from "#edit/change-file/index.js";
import { inlineYaml } from "#formats/document/index.js";
import { failure } from "#model/index.js";
import { few } from "#model/text/index.js";
import {
  type CommandContext,
  CommandFailure,
  orFail,
  type ReachOptions,
  readWantedRun,
} from "#output/terminal/index.js";
import { loadPlan } from "#workspace/index.js";

/** Prints the change file that undoes a finished run, from the run's own copy of its plan. Changes no host. */
export async function printUndo(
  run: string | undefined,
  options: ReachOptions,
  context: CommandContext,
): Promise<void> {
  const found = orFail(await attemptRun(() => fetchRun(readWantedRun(run, options, context), false)));
  const { folder, program, summary } = orFail(readRun(found));
  const refuse = (why: string, hint: string): CommandFailure =>
    new CommandFailure(
      failure("refused", `No change file can be made for run \`${folder.runId}\`: ${why}.`, { hint }),
    );
  if (summary.ended?.kind !== "done")
    throw refuse("it is not done", `See \`pointsman status ${folder.runId}\` for what its hosts have.`);
  if (program.policy.persist === "never")
    throw refuse(
      "it wrote no config file, and a change file only edits those",
      `Run \`pointsman rollback ${folder.runId}\`. A reboot also undoes the run.`,
    );
  const read = orFail(loadPlan(join(folder.path, "plan.json")));
  if (!read.isIntact || read.plan.digest !== program.planDigest)
    throw refuse("its copy of the plan has been altered", "Write the change file yourself.");
  const entries = invertPlan(read);
  if (!entries.ok)
    throw refuse(
      `it changes ${few(entries.error)}`,
      `Write one yourself. \`pointsman status ${folder.runId}\` shows the run.`,
    );
  if (entries.value.length === 0) throw refuse("it has changed nothing", "Name another run.");
  const lines = entries.value.map((entry) => `  - ${inlineYaml(entry)}\n`);
  await context.print([`# Undoes run ${folder.runId}.\nversion: 1\nchanges:\n`, ...lines]);
}
