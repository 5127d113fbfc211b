import { existsSync } from "node:fs";
import { dirname, join, resolve } from "node:path";
import { type Command, Option } from "commander";
import { makeFolder, replaceFile } from "#apply/prepare/index.js";
import { sha256Of, tryRead } from "#model/index.js";
import { FLEET_FILE } from "#workspace/index.js";
import { usageFailure } from "./command-failure.js";
import { findKeptSshConfig } from "./kept-ssh-config.js";
import { stateFolder } from "./state-folder.js";

/** The options that decide whether a command reads the hosts first. */
export interface RefreshChoice {
  readonly fleet?: string;
  /** True after `--refresh`, false after `--no-refresh`. */
  readonly refresh?: boolean;
  readonly sshConfig?: string;
  readonly lab?: string;
}

/** `--refresh` and `--no-refresh`. */
export function refreshOptions(): readonly [Option, Option] {
  return [
    new Option("--refresh", "first read the hosts (default once you have logged in from this checkout)"),
    new Option("--no-refresh", "contact no host"),
  ];
}

/** Adds them, and the ways to reach the hosts. */
export function addRefreshOptions(command: Command): Command {
  for (const option of refreshOptions()) command.addOption(option);
  return command
    .option("--ssh-config <file>", "an SSH config file, as for `ssh -F`")
    .option("--lab <name>", "use the hosts of this local lab");
}

/**
 * Whether a command reads the hosts first. By default it does once they have accepted a login from this checkout, unless the operator
 * has named a snapshot or a config directory to start from.
 */
export function readsHosts(
  options: RefreshChoice,
  named: { readonly snapshot: string | undefined; readonly tree: string | undefined },
): boolean {
  const { fleet = FLEET_FILE, refresh, sshConfig, lab } = options;
  if (refresh === true && named.snapshot !== undefined)
    throw usageFailure("`--refresh` cannot be used with a snapshot that you name.", "Remove one of them.");
  const reads = refresh ?? ((named.snapshot ?? named.tree) === undefined && existsSync(markOf(fleet)));
  if (!reads && (sshConfig ?? lab) !== undefined)
    throw usageFailure(
      "`--ssh-config` and `--lab` work only with `--refresh`.",
      "Add `--refresh`, or remove the option.",
    );
  return reads;
}

/** Notes that hosts have accepted a login from this checkout, if a command without options would reach them in the same way. */
export function markLogin({ fleet = FLEET_FILE, sshConfig, lab }: RefreshChoice): void {
  const isUsual = (sshConfig && resolve(sshConfig)) === findKeptSshConfig(fleet)?.file;
  if (lab !== undefined || !isUsual) return;
  // Without a state directory, commands read the hosts only when they are told to.
  tryRead(() => {
    makeFolder(dirname(markOf(fleet)));
    replaceFile(markOf(fleet), `${resolve(fleet)}\n`);
  });
}

/** It is outside the checkout, so that no commit or copy makes another machine dial the hosts. */
function markOf(fleetFile: string): string {
  return join(stateFolder({}), ".logins", sha256Of(resolve(fleetFile)));
}
