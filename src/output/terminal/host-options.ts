import type { Command } from "commander";
import type { CollectReach } from "#hosts/collect/index.js";
import { usageFailure } from "./command-failure.js";
import type { CommandContext } from "./context.js";
import { withKeptSshConfig } from "./kept-ssh-config.js";

/** How hosts are reached that are only looked at. */
export interface HostOptions {
  readonly sshConfig?: string;
  readonly acceptNewHostKeys?: true;
  readonly lab?: string;
}

/** Adds `--ssh-config`, `--accept-new-host-keys` and `--lab` to a command. */
export function addHostOptions(command: Command): Command {
  return command
    .option("--ssh-config <file>", "the configuration of ssh, as `ssh -F` takes it (default: the user's own)")
    .option("--accept-new-host-keys", "accept and store unknown host keys")
    .option("--lab <name>", "ask the hosts of a lab of this machine instead of real ones");
}

/** Reads those options; what they leave open is as `init` was told for the fleet file. */
export function readHostOptions(
  options: HostOptions & { readonly fleet?: string },
  context: CommandContext,
): CollectReach {
  const { lab, sshConfig, acceptNewHostKeys } = withKeptSshConfig(options, context);
  if (lab === undefined)
    return { kind: "ssh", configFile: sshConfig ?? null, acceptsNewHostKeys: acceptNewHostKeys === true };
  if (sshConfig === undefined && acceptNewHostKeys === undefined) return { kind: "lab", name: lab };
  throw usageFailure(
    "Expected `--lab` without `--ssh-config` and `--accept-new-host-keys`, found them together.",
    "Leave those out: a lab is reached without ssh.",
  );
}
