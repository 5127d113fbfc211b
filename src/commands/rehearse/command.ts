import type { Command } from "commander";
import { packagePath } from "#disk/index.js";
import { renderJson } from "#output/results/index.js";
import {
  type CommandContext,
  EXIT,
  orFail,
  Progress,
  seeEntries,
  topicsOfRehearsal,
  usageFailure,
} from "#output/terminal/index.js";
import { findFleetOfPlan } from "../apply/fleet-of-plan.js";
import { readOutline } from "../apply/read-outline.js";
import { describeFault } from "./fault.js";
import type { RehearsedRun } from "./rehearsal.js";
import type { RehearsedRunView } from "./rehearsal-view.js";
import { rehearse } from "./rehearse.js";
import { renderRehearsal } from "./render-rehearsal.js";
import { parseEvent } from "./watch-journal.js";

interface RehearseOptions {
  readonly faults?: string;
  readonly kubernetes: boolean;
  readonly systemd?: true;
  readonly fleet?: string;
  readonly json?: true;
}

/** Adds the `rehearse` command. */
export function registerRehearse(program: Command, context: CommandContext): void {
  program
    .command("rehearse")
    .argument("<plan>", "a plan file")
    .summary("try a plan on a lab copy of the network")
    .description(
      "Copies the network into local network namespaces and applies the plan there: once without faults, then once for each fault. Needs root. Exits 3 if the first run is not applied, or if a fault leaves the reachable hosts partly changed.",
    )
    .option("--faults <all|N>", "inject all faults, or N of mixed kinds (default: none)")
    .option("--json", "print JSON")
    .optionsGroup("The lab copy:")
    .option("--systemd", "boot the hosts from their config files, with services and etcd")
    .option("--fleet <file>", "the fleet file for `--systemd` (default: ./pointsman.yaml)")
    .option("--no-kubernetes", "boot the hosts of a kubeadm cluster without it")
    .addHelpText("after", EXAMPLES)
    .action((plan: string, options: RehearseOptions) => runRehearse(plan, options, context));
}

async function runRehearse(path: string, options: RehearseOptions, context: CommandContext): Promise<void> {
  const faults = readFaults(options.faults);
  const fleetFile = readReplica(path, options, context);
  const enough = new AbortController();
  const unhear = context.terminal.onSignal(() => enough.abort());
  const { stages } = readOutline(path);
  const progress = new Progress(context.terminal);
  const rehearsal = orFail(
    await rehearse({
      signal: enough.signal,
      planPath: path,
      fleetFile,
      faults,
      program: [process.execPath, PROGRAM],
      withoutKubernetes: !options.kubernetes,
      warn: (text) => progress.print(`Warning: ${text}`),
      onStart: (fault) =>
        progress.expect(
          stages,
          `Rehearsing on a new lab copy (${fault === null ? "no fault" : describeFault(fault)})`,
        ),
      onEvent: (line) => {
        const event = parseEvent(line);
        if (event !== null) progress.follow(event);
      },
      onRun: (run) => progress.print(progressLine(run)),
    }).finally(() => {
      unhear();
      progress.close();
    }),
  );
  const view = { ...rehearsal, runs: rehearsal.runs.map(viewOf) };
  const { style } = context;
  await context.print(options.json === true ? renderJson(view) : renderRehearsal(view, path, style));
  if (enough.signal.aborted) return context.exitWith(EXIT.interrupted);
  seeEntries(topicsOfRehearsal(rehearsal.runs), options, context);
  context.exitWith(rehearsal.runs.every((run) => run.isAsPromised) ? EXIT.done : EXIT.refused);
}

const PROGRAM = packagePath("bin/pointsman");

/** The fleet file that the hosts boot from; null if they are plain namespaces. */
function readReplica(
  path: string,
  { systemd, fleet }: RehearseOptions,
  { note }: CommandContext,
): string | null {
  if ((systemd === true) === (fleet !== undefined)) return fleet ?? null;
  const found = systemd === true ? findFleetOfPlan(".", path) : null;
  if (found !== null) {
    note(`Using \`${found}\`.\n`);
    return found;
  }
  throw usageFailure(
    `${systemd === true ? "`--systemd` requires `--fleet`" : "`--fleet` requires `--systemd`"}.`,
    "Pass both to boot the lab hosts from their config files, or neither to build the lab copy from the plan alone.",
  );
}

function readFaults(text: string | undefined): number | "all" {
  if (text === undefined) return 0;
  if (text === "all") return text;
  if (/^\d{1,6}$/.test(text)) return Number(text);
  throw usageFailure(
    `Expected \`all\` or a number of faults for \`--faults\`, found \`${text}\`.`,
    "Use `--faults all`, or a number such as `--faults 10`.",
  );
}

function progressLine(run: RehearsedRun): string {
  const word = run.isAsPromised ? "passed" : "FAILED";
  return `${run.fault === null ? "No fault" : describeFault(run.fault)}: ${word} (${outcomeOf(run)}, ${run.secondsToWhole.toFixed(1)} s)`;
}

function viewOf(run: RehearsedRun): RehearsedRunView {
  const { fault, worst } = run;
  return {
    ...run,
    fault: fault === null ? null : describeFault(fault),
    outcome: outcomeOf(run),
    worst:
      worst === null ? null : { from: worst.flow.from, to: worst.flow.to, longestGapMs: worst.longestGapMs },
  };
}

function outcomeOf({ exitCode }: RehearsedRun): string {
  return exitCode === null ? "killed" : (OUTCOMES.get(exitCode) ?? `exit code ${exitCode}`);
}

const OUTCOMES: ReadonlyMap<number, string> = new Map([
  [EXIT.done, "done"],
  [EXIT.refused, "refused"],
  [EXIT.rolledBack, "rolled back"],
  [EXIT.rollbackIncomplete, "rollback incomplete"],
  [EXIT.unknown, "unknown"],
]);

const EXAMPLES = `
Examples:
  pointsman rehearse plan.json
  pointsman rehearse plan.json --faults 10
  pointsman rehearse plan.json --systemd --fleet pointsman.yaml
  pointsman rehearse plan.json --faults all --json`;
