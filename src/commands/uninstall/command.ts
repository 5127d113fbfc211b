import type { Command } from "commander";
import {
  type CommandContext,
  EXIT,
  findFleet,
  orFail,
  type ReachOptions,
  readReach,
  usageFailure,
  withKeptSshConfig,
} from "#output/terminal/index.js";
import { renderLosses, renderUninstall } from "./render-uninstall.js";
import { type UninstalledHost, type UninstallLoss, uninstall } from "./uninstall.js";

interface UninstallOptions extends ReachOptions {
  readonly yes?: true;
}

/** Adds the `uninstall` command. */
export function registerUninstall(program: Command, context: CommandContext): void {
  program
    .command("uninstall")
    .summary("remove Pointsman from the hosts")
    .description(
      "Removes Pointsman's script and its records from all hosts. The network and its config files stay as they are, but finished runs can no longer be rolled back, so it asks first if there are any. Refuses a host with a change in progress.",
    )
    .option("--fleet <file>", "the fleet file (default: ./pointsman.yaml)")
    .option("--ssh-config <file>", "an SSH config file, as for `ssh -F`")
    .option("--lab <name>", "use the hosts of this local lab")
    .option("-y, --yes", "do not ask for confirmation")
    .action((options: UninstallOptions) => runUninstall(options, context));
}

async function runUninstall(options: UninstallOptions, context: CommandContext): Promise<void> {
  const reach =
    readReach(withKeptSshConfig(options, context)) ?? ({ kind: "ssh", configFile: null } as const);
  const { file: fleetPath, taken } = findFleet(options.fleet);
  if (taken !== null) context.note(`Using \`${fleetPath}\`.\n`);
  const hosts = orFail(
    await uninstall({ fleetPath, reach, consent: (losses) => consent(losses, options, context) }),
  );
  if (hosts === null) {
    context.exitWith(EXIT.refused);
    return await context.print("Nothing was removed.\n");
  }
  context.exitWith(exitCodeOf(hosts));
  await context.print(renderUninstall(hosts, context.style));
}

async function consent(
  losses: readonly UninstallLoss[],
  { yes }: UninstallOptions,
  { terminal }: CommandContext,
): Promise<boolean> {
  terminal.write(renderLosses(losses, terminal.style));
  if (yes === true) return true;
  if (!terminal.isInteractive)
    throw usageFailure(
      "Cannot ask for confirmation: no terminal. Nothing was removed.",
      "If you no longer need these, pass `--yes`.",
    );
  const answer = await terminal.ask("Type `yes` to uninstall: ", new AbortController().signal);
  return answer?.trim().toLowerCase() === "yes";
}

function exitCodeOf(hosts: readonly UninstalledHost[]): (typeof EXIT)["done" | "refused" | "unknown"] {
  if (hosts.some(({ outcome }) => outcome === "unknown")) return EXIT.unknown;
  return hosts.some(({ outcome }) => outcome === "refused") ? EXIT.refused : EXIT.done;
}
