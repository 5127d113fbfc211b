import { existsSync } from "node:fs";
import type { Command, Option } from "commander";
import { type CommandContext, usageFailure, withKeptSshConfig } from "#output/terminal/index.js";
import { loadPlan } from "#workspace/index.js";
import { addOptions, buildPlanOptions, type PlanOptions } from "../plan/plan-options.js";
import { applyChange } from "./apply-change.js";
import { type ApplyOptions, addApplyOptions } from "./apply-options.js";
import { findFleetOfPlan } from "./fleet-of-plan.js";
import { runPlanFile } from "./run-plan-file.js";

/** Adds the `apply` command. */
export function registerApply(program: Command, context: CommandContext): void {
  const command = program
    .command("apply")
    .argument("[plan]", "a saved plan")
    .summary("make a change or apply a saved plan; roll back on failure")
    .description(
      "Shows the plan and asks. Then it changes the hosts under a rollback timer, tests connectivity, and confirms the change or rolls it back. A host that is cut off rolls back by itself. Without --change or a saved plan, it makes the hosts match your checkout.",
    );
  const { change, usual, desired, current, choices, output, strict } = buildPlanOptions();
  addApplyOptions(addOptions(command, change));
  const planning = [
    ...change,
    ...addPlanning(command, "the desired network, instead of --change", desired),
    ...addPlanning(command, "the current network", current),
    ...addPlanning(command, "what the plan may do", [...choices, ...strict]),
    ...addPlanning(command, "the output of planning", [...usual, ...output]),
  ];
  command
    .addHelpText("after", EXAMPLES)
    .action((path: string | undefined, options: ApplyOptions & PlanOptions) => {
      checkInputs(
        path,
        options,
        planning.filter((option) => command.getOptionValueSource(option.attributeName()) === "cli"),
      );
      checkTerminal(path, options, context);
      return path === undefined ? applyChange(options, context) : applySaved(path, options, context);
    });
}

/** Adds a group of the options of `plan`, and returns those that it has added. */
function addPlanning(command: Command, subject: string, options: readonly Option[]): readonly Option[] {
  // `apply` has its own `--guarded`, which is also for a saved plan, and always reads the hosts.
  const added = options.filter(({ long }) => long !== "--guarded" && long !== "--no-refresh");
  added.find(({ long }) => long === "--refresh")?.hideHelp();
  addOptions(command.optionsGroup(`Without a saved plan, ${subject}:`), added);
  return added;
}

function checkInputs(
  path: string | undefined,
  options: ApplyOptions & PlanOptions,
  [planning]: readonly Option[],
): void {
  if (path !== undefined && planning !== undefined)
    throw usageFailure(
      `\`${planning.long}\` cannot be used with a saved plan, which is applied as it is.`,
      `Remove either \`${planning.long}\` or the plan file.`,
    );
  if (path !== undefined) return;
  if (options.digest !== undefined)
    throw usageFailure(
      "`--digest` works only with a saved plan. A new plan has a new digest.",
      "Pass the approved plan file, or remove `--digest`.",
    );
}

function checkTerminal(path: string | undefined, options: ApplyOptions, { terminal }: CommandContext): void {
  if (terminal.isInteractive || options.check === true) return;
  if (options.yes !== true) {
    // `--yes` would not help with a file that is no plan.
    const read = path !== undefined && existsSync(path) ? loadPlan(path) : null;
    if (read?.ok === false) throw usageFailure(read.error.message, read.error.hint, read.error.where);
    throw usageFailure(
      "Cannot ask for confirmation: no terminal. Nothing was changed.",
      path === undefined
        ? "Pass `--yes`. To review the plan first, give the same options to `pointsman plan`."
        : `Review the plan with \`pointsman show ${path}\`, then pass \`--yes\`.`,
    );
  }
  if (options.pause === true) {
    throw usageFailure(
      "`--pause` needs a terminal to ask before each host. Nothing was changed.",
      "Omit `--pause`, or run this in a terminal.",
    );
  }
}

function applySaved(path: string, options: ApplyOptions, context: CommandContext): Promise<void> {
  const found = options.fleet === undefined ? findFleetOfPlan(".", path) : null;
  if (found !== null) context.note(`Using \`${found}\`.\n`);
  const fleet = options.fleet ?? found;
  const reached = fleet === null ? options : withKeptSshConfig({ ...options, fleet }, context);
  return runPlanFile({ path, kind: "saved", given: options, options: reached }, context);
}

const EXAMPLES = `
Examples:
  pointsman apply
  pointsman apply --change change.yaml
  pointsman apply --change change.yaml --yes --guarded
  pointsman apply plan.json --check
  pointsman apply plan.json
  pointsman apply plan.json --persist never
  pointsman apply plan.json --pause --window "Sat 22:00-23:30"
  pointsman apply plan.json --yes --events run.ndjson
  pointsman apply plan.json --system n1=/nix/store/...-nixos-system-n1`;
