import type { Command } from "commander";
import { type CommandContext, gather, usageFailure } from "#output/terminal/index.js";
import { addContinueOptions, type ContinueOptions, continueRun } from "../resume/command.js";
import { consentToRollback } from "./consent.js";
import { printUndo } from "./print-undo.js";
import { ROLLING_BACK } from "./rollback.js";

interface RollbackOptions extends ContinueOptions {
  readonly asChange?: true;
}

/** Adds the `rollback` command. */
export function registerRollback(program: Command, context: CommandContext): void {
  const command = program
    .command("rollback")
    .argument("[run]", "a run (default: the latest)")
    .summary("roll back a finished or interrupted run")
    .description(
      "Shows what it will change, and asks. Then it rolls back every phase in reverse order, restores the config files, and tests connectivity. The rollback of a finished run is first tested against the live state, and a timer undoes a step that costs a login. Exits 0 if every host is restored.",
    )
    .option("-y, --yes", "do not ask for confirmation")
    .option(
      "--accept <name>",
      "accept one thing that stopped the rollback, by the name that the stop printed",
      gather,
    )
    .option("--force", "roll back without a timer, even if that harms what has come to depend on the run")
    .option("--as-change", "change nothing, and print a change file that undoes the run");
  addContinueOptions(command)
    .addHelpText("after", EXAMPLES)
    .action((run: string | undefined, options: RollbackOptions) =>
      options.asChange === true ? printUndo(run, options, context) : runRollback(run, options, context),
    );
}

const EXAMPLES = `
Examples:
  pointsman rollback
  pointsman rollback --yes
  pointsman rollback --as-change`;

async function runRollback(
  run: string | undefined,
  options: ContinueOptions,
  context: CommandContext,
): Promise<void> {
  if (options.yes !== true && !context.terminal.isInteractive) {
    throw usageFailure(
      "Cannot ask for confirmation: no terminal. Nothing was changed.",
      `Review the run with \`pointsman status${run === undefined ? "" : ` ${run}`}\`, then pass \`--yes\`.`,
    );
  }
  const given = { isGiven: options.yes === true, style: context.terminal.style };
  await continueRun(
    {
      run,
      options,
      direction: ROLLING_BACK,
      consent: (watch, plan) => consentToRollback({ ...given, watch, plan }),
    },
    context,
  );
}
