import type { Command } from "commander";
import { viewPlan, wrap } from "#output/results/index.js";
import { type CommandContext, EXIT, orFail, seeEntries } from "#output/terminal/index.js";
import { describeOlder, replayPlan, streamPlanFile } from "#plan/file/index.js";
import { loadPlan, locateEnds, readPlannedTexts } from "#workspace/index.js";
import { buildWarnedRunbook } from "../plan/build-runbook.js";
import { describeNext, printPlan } from "../plan/print-plan.js";
import { completeCaveats } from "./derive-caveats.js";

interface ShowOptions {
  readonly json?: true;
  readonly runbook?: true;
  readonly manualKubeadm?: true;
  readonly verbose?: true;
  readonly fleet?: string;
}

/** Adds the `show` command. */
export function registerShow(program: Command, context: CommandContext): void {
  program
    .command("show")
    .argument("<plan>", "a plan file")
    .summary("print a saved plan as text, JSON or a runbook")
    .option("--verbose", "also show the diff, rollback commands and proof details")
    .option("--json", "print the plan file as JSON")
    .option("--runbook", "print the plan as a Markdown runbook, to follow by hand")
    .option("--manual-kubeadm", "for the runbook: move kubeadm's nodes in manual steps")
    .option(
      "--fleet <file>",
      "for the runbook: where the new configuration files are found (default: the plan's, else `pointsman.yaml`)",
    )
    .action((path: string, options: ShowOptions) => runShow(path, options, context));
}

async function runShow(path: string, options: ShowOptions, context: CommandContext): Promise<void> {
  const { fleet } = options;
  const read = orFail(loadPlan(path));
  const plan = options.json === true ? read.plan : completeCaveats(read);
  if (options.runbook === true) {
    const { text, warning } = buildWarnedRunbook(plan, fleet ?? locateEnds(plan, null).fleetFile, options);
    await context.printExact(text);
    if (warning !== null) context.note(`Warning: ${warning}\n`);
  } else if (options.json === true) await context.print(streamPlanFile(plan));
  else {
    const view = viewPlan(plan, replayPlan(read));
    const readTexts = () => readPlannedTexts(plan, fleet ?? locateEnds(plan, null).fleetFile, read.before);
    const older = describeOlder(read);
    const next =
      older === null
        ? describeNext(view, { output: path, ...(fleet && { fleet }) }, context)
        : wrap(older, context.style);
    const details = { isVerbose: options.verbose === true, readTexts };
    await printPlan(view, details, read.isIntact ? next : null, context);
  }
  if (read.isIntact) return;
  context.note(
    `Warning: \`${path}\` was altered: its digest does not match its contents. Do not rely on this output.\n`,
  );
  seeEntries(["a-plan-file-does-not-hold"], options, context);
  context.exitWith(EXIT.altered);
}
