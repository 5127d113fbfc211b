import type { Command } from "commander";
import type { FetchRequest, NamedReach, RunSelection } from "#apply/prepare/index.js";
import { findWorkingState } from "#workspace/index.js";
import { usageFailure } from "../command-failure.js";
import type { CommandContext } from "../context.js";
import { withKeptSshConfig } from "../kept-ssh-config.js";
import { stateFolder } from "../state-folder.js";

/** The options that select runs and say how to reach hosts, shared by all run commands. */
export interface ReachOptions {
  readonly fleet?: string;
  readonly sshConfig?: string;
  readonly lab?: string;
  readonly state?: string;
}

/** Adds these options to a command. */
export function addReachOptions(command: Command): Command {
  return addSelectionOptions(command)
    .option("--ssh-config <file>", "an SSH config file, as for `ssh -F`")
    .option("--lab <name>", "use the hosts of this local lab");
}

/** Adds the options that select a run. */
export function addSelectionOptions(command: Command): Command {
  return command
    .option("--fleet <file>", "the fleet file")
    .option(
      "--state <dir>",
      "the directory for journals and locks (default: `pointsman` in $XDG_STATE_HOME or ~/.local/state)",
    );
}

/** How to reach the hosts; null if the options do not say. */
export function readReach({ sshConfig, lab }: ReachOptions): NamedReach | null {
  if (sshConfig !== undefined && lab !== undefined) {
    throw usageFailure(
      "`--ssh-config` and `--lab` cannot be used together.",
      "Omit `--ssh-config`: lab hosts are reached without SSH.",
    );
  }
  if (lab !== undefined) return { kind: "lab", name: lab };
  return sshConfig === undefined ? null : { kind: "ssh", configFile: sshConfig };
}

/** Which run is meant. Like every command, these take the fleet file of the working directory. */
export function readSelection(run: string | undefined, options: ReachOptions): RunSelection {
  const { fleet: found } = findWorkingState(".");
  return {
    stateFolder: stateFolder(options),
    fleetPath: options.fleet ?? null,
    run: run ?? null,
    ...(found !== null && { defaultFleetPath: found }),
  };
}

/** The same for a command that also looks for the run on the hosts. */
export function readWantedRun(
  run: string | undefined,
  options: ReachOptions,
  context: Pick<CommandContext, "note">,
): FetchRequest & { readonly reach: NamedReach | null } {
  let kept: NamedReach | undefined;
  return {
    ...readSelection(run, options),
    reach: readReach(options),
    reachOfFleet: (fleet) =>
      (kept ??= readReach(withKeptSshConfig({ fleet }, context)) ?? { kind: "ssh", configFile: null }),
  };
}
