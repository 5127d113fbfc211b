import type { Command } from "commander";
import { type CommandContext, EXIT, gather, readsHosts, withKeptSshConfig } from "#output/terminal/index.js";
import { streamPlanFile } from "#plan/file/index.js";
import { warnOfIdleNames } from "./idle-names.js";
import { makePlan } from "./make-plan.js";
import { describeNextStep } from "./next-step.js";
import { addOptions, buildPlanOptions, type PlanOptions } from "./plan-options.js";

interface PlanCommandOptions extends PlanOptions {
  readonly detailedExitcode?: true;
}

/** Adds the `plan` command. */
export function registerPlan(program: Command, context: CommandContext): void {
  const { change, usual, current, desired, choices, output, strict } = buildPlanOptions();
  const command = program
    .command("plan")
    .summary("plan a change, and prove every intermediate state safe")
    .description(DESCRIPTION);
  addOptions(command, [...change, ...usual]).option(
    "--accept <name>",
    "waive one objection or loss for this plan, by the name that was printed (repeatable)",
    gather,
  );
  addOptions(
    command.optionsGroup("The current network:").option("--fleet <file>", "the fleet file"),
    current,
  );
  addOptions(command.optionsGroup("The desired network, instead of --change:"), desired);
  addOptions(command.optionsGroup("What the plan may do:"), choices);
  addOptions(command.optionsGroup("Output:"), output).option(
    "--json",
    "print the plan file, or why there is none, as JSON",
  );
  addOptions(command.optionsGroup("Exit code, for CI:"), strict)
    .option("--detailed-exitcode", "exit 2 if the plan has changes")
    .optionsGroup("To read the hosts:")
    .option("--ssh-config <file>", "an SSH config file, as for `ssh -F`")
    .option("--lab <name>", "use the hosts of this local lab")
    .option("--state <dir>", "the directory with the journals of earlier runs (default: as for `apply`)")
    .addHelpText("after", EXAMPLES)
    .action((options: PlanCommandOptions) => runPlan(options, context));
}

async function runPlan(options: PlanCommandOptions, context: CommandContext): Promise<void> {
  const refresh = readsHosts(options, {
    snapshot: options.snapshot ?? options.toSnapshot,
    tree: options.from,
  });
  const made = await makePlan(
    refresh ? withKeptSshConfig({ ...options, refresh }, context) : options,
    context,
  );
  if (made === null) return;
  warnOfIdleNames(made.result, options, context);
  if (made.isAccepted && options.detailedExitcode === true && made.file.result !== "nothing-to-do")
    context.exitWith(EXIT.hasChanges);
  if (options.json === true) return await context.print(streamPlanFile(made.file));
  await made.print(describeNextStep(made, context), context);
}

const DESCRIPTION =
  "Checks the desired network, orders the change in phases, and proves every intermediate state safe. By default, plans what makes the hosts match your checkout. Changes nothing on hosts. Exits 3 if the change is refused or no safe order was found.";

const EXAMPLES = `
Examples:
  pointsman plan -o plan.json
  pointsman plan --change change.yaml -o plan.json
  pointsman plan --change change.yaml --leave-out node-4 -o plan.json
  pointsman plan --from before --to after
  pointsman plan --from git:HEAD --to . -o plan.json --runbook runbook.md
  pointsman plan --fleet old.yaml --from old --to-fleet new.yaml --to new
  pointsman plan --snapshot before/ --to-snapshot after/ --json`;
