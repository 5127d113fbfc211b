import type { Command } from "commander";
import {
  addReachOptions,
  addWatchOptions,
  type CommandContext,
  EXIT,
  EXIT_OF_RUN,
  orFail,
  printReport,
  RunWatch,
  usageFailure,
  withKeptSshConfig,
} from "#output/terminal/index.js";
import { apply } from "./apply.js";
import { type ApplyOptions, addApplyOptions, readRequest } from "./apply-options.js";
import { consent } from "./consent.js";
import { findFleetOfPlan } from "./fleet-of-plan.js";

/** Adds the verb `apply`. */
export function registerApply(program: Command, context: CommandContext): void {
  const command = program
    .command("apply")
    .argument("<plan>", "a plan file")
    .summary("carry a plan out on its hosts, whole or not at all")
    .description(
      "Arms a dead-man on every host, switches their kernels, measures every pair, and only then confirms and writes to disk; whatever fails is taken back, by the hosts themselves if need be. Ends with 0 only when every host is as the plan wants it.",
    );
  addApplyOptions(addWatchOptions(addReachOptions(command)))
    .option("-y, --yes", "begin without asking")
    .addHelpText("after", EXAMPLES)
    .action((plan: string, options: ApplyOptions) => runApply(plan, options, context));
}

async function runApply(path: string, options: ApplyOptions, context: CommandContext): Promise<void> {
  if (options.yes !== true && !context.terminal.isInteractive) {
    throw usageFailure(
      "Expected a terminal to ask for your consent, or `--yes`, found neither. Nothing was changed.",
      `Look at the plan with \`pointsman show ${path}\`, then run this with \`--yes\`.`,
    );
  }
  if (options.pause === true && !context.terminal.isInteractive) {
    throw usageFailure(
      "Expected a terminal to ask before each host, found none. Nothing was changed.",
      "Leave `--pause` out, or run this on a terminal.",
    );
  }
  const found = options.fleet === undefined ? findFleetOfPlan(".", path) : null;
  if (found !== null) context.note(`Taken: \`${found}\`.\n`);
  const fleet = options.fleet ?? found;
  const request = readRequest(
    path,
    fleet === null ? options : withKeptSshConfig({ ...options, fleet }, context),
  );
  const watch = new RunWatch(options, context);
  const mayBegin = consent({ path, isGiven: options.yes === true, watch, style: context.terminal.style });
  const report = orFail(
    await watch.carryOut(() =>
      apply({ ...watch.surroundings, ...request, tell: watch.progress.say, mayBegin }),
    ),
  );
  const isDeclined = report.folder === "";
  await printReport(report, options, context, isDeclined ? [] : undefined);
  const isCalledOff = report.outcome.kind === "refused" && watch.isInterrupted();
  context.exitWith(isCalledOff ? EXIT.interrupted : EXIT_OF_RUN[report.outcome.kind]);
}

const EXAMPLES = `
Examples:
  pointsman apply plan.json --fleet pointsman.yaml
  pointsman apply plan.json --fleet pointsman.yaml --persist never
  pointsman apply plan.json --fleet pointsman.yaml --pause --window "Sat 22:00-23:30"
  pointsman apply plan.json --fleet pointsman.yaml --system n1=/nix/store/...-nixos-system-n1 --yes --events run.ndjson`;
