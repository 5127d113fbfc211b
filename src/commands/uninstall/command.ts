import type { Command } from "commander";
import {
  type CommandContext,
  EXIT,
  findFleet,
  orFail,
  type ReachOptions,
  readReach,
  withKeptSshConfig,
} from "#output/terminal/index.js";
import { type UninstalledHost, uninstall } from "./uninstall.js";

/** Adds the verb `uninstall`. */
export function registerUninstall(program: Command, context: CommandContext): void {
  program
    .command("uninstall")
    .summary("remove Pointsman from the hosts")
    .description(
      "Removes the host program with its records from all hosts of the fleet. Their network and its files stay as they are; runs that ended can no longer be taken back. A host that is in the middle of a change is refused.",
    )
    .option("--fleet <file>", "the fleet file (default: `pointsman.yaml` of this folder)")
    .option("--ssh-config <file>", "the configuration of ssh, as `ssh -F` takes it (default: the user's own)")
    .option("--lab <name>", "reach the hosts of a lab of this machine instead of real ones")
    .action((options: ReachOptions) => runUninstall(options, context));
}

async function runUninstall(options: ReachOptions, context: CommandContext): Promise<void> {
  const reach =
    readReach(withKeptSshConfig(options, context)) ?? ({ kind: "ssh", configFile: null } as const);
  const { file: fleetPath, taken } = findFleet(options.fleet);
  if (taken !== null) context.note(`Taken: \`${fleetPath}\`.\n`);
  const hosts = orFail(await uninstall({ fleetPath, reach }));
  context.exitWith(exitCodeOf(hosts));
  await context.print(hosts.map(lineOf).join(""));
}

const WORDS = { clean: "nothing of Pointsman is left", refused: "left as it is", unknown: "not known" };

function lineOf({ host, outcome, detail }: UninstalledHost): string {
  return `${host}: ${WORDS[outcome]}${detail === "" ? "" : `: ${detail}`}\n`;
}

function exitCodeOf(hosts: readonly UninstalledHost[]): (typeof EXIT)["done" | "refused" | "unknown"] {
  if (hosts.some(({ outcome }) => outcome === "unknown")) return EXIT.unknown;
  return hosts.some(({ outcome }) => outcome === "refused") ? EXIT.refused : EXIT.done;
}
