import { dirname } from "node:path";
import type { Command } from "commander";
import { findRecentTraces, listOwnRuns } from "#apply/prepare/index.js";
import {
  addHostOptions,
  type CommandContext,
  EXIT,
  findFleet,
  type HostOptions,
  markLogin,
  noNixOption,
  orFail,
  readHostOptions,
  seeEntries,
  stateFolder,
  topicsOfCollected,
  writeOutputTree,
} from "#output/terminal/index.js";
import { inheritApplied, newSnapshotFolder, renderAppliedFiles } from "#workspace/index.js";
import { addMeasureOption, keepMeasurement } from "../verify/keep-measurement.js";
import { collect, isComplete } from "./collect.js";
import { renderCollectJson, renderCollectText } from "./render-collect.js";

interface CollectOptions extends HostOptions {
  readonly measure?: true;
  readonly fleet?: string;
  readonly out?: string;
  readonly nix: boolean;
  readonly json?: true;
}

/** Adds the `collect` command. */
export function registerCollect(program: Command, context: CommandContext): void {
  const command = program
    .command("collect")
    .summary("save the live state of all hosts as a snapshot")
    .description(
      "Reads each host's interfaces, addresses, routes, rules, neighbours and sysctls into a snapshot directory. Changes nothing on hosts.",
    )
    .option("--fleet <file>", "the fleet file (default: ./pointsman.yaml)")
    .option("--out <dir>", "a new or empty directory for the snapshot (default: under `snapshots/`)");
  addMeasureOption(addHostOptions(command))
    .addOption(noNixOption())
    .option("--json", "print JSON")
    .addHelpText("after", EXAMPLES)
    .action((options: CollectOptions) => runCollect(options, context));
}

async function runCollect(options: CollectOptions, context: CommandContext): Promise<void> {
  const reach = readHostOptions(options, context);
  const { file: fleetPath, taken } = findFleet(options.fleet);
  if (taken !== null) context.note(`Using \`${fleetPath}\`.\n`);
  const out = options.out ?? newSnapshotFolder(fleetPath, Date.now());
  // Reports an unwritable directory before any host is contacted.
  await writeOutputTree(out, new Map(), { tree: options.out ?? dirname(fleetPath) });
  const traces = findRecentTraces(listOwnRuns(stateFolder({}), fleetPath));
  const result = orFail(await collect({ fleetPath, reach }, traces));
  await writeOutputTree(
    out,
    new Map([
      ...result.files,
      ...renderAppliedFiles(inheritApplied(fleetPath, { isElsewhere: options.out !== undefined })),
    ]),
  );
  if (result.hosts.some(({ outcome }) => outcome === "whole")) markLogin(options);
  context.exitWith(isComplete(result) ? EXIT.done : EXIT.notMeasured);
  const text =
    options.json === true ? renderCollectJson(result, out) : renderCollectText(result, out, context.style);
  await context.print(text);
  seeEntries(result.hosts.flatMap(topicsOfCollected), options, context);
  if (options.measure === true && result.unreadable === null)
    await keepMeasurement(
      { directory: out, fleet: fleetPath, reach, nix: options.nix ? "auto" : "never" },
      context,
    );
}

const EXAMPLES = `
Examples:
  pointsman collect
  pointsman collect --measure
  pointsman collect --out state/ --ssh-config ssh_config --json

Exit codes:
  0  all hosts were read
  9  a host was unreachable or only partly read; the rest is saved`;
