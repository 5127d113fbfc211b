import { type Command, Option } from "commander";
import {
  type FleetSource,
  findSource,
  type LiveSource,
  type NetworkSource,
  openNetwork,
} from "#workspace/index.js";
import { orFail, usageFailure } from "./command-failure.js";
import type { CommandContext } from "./context.js";
import { noteTaken } from "./note-taken.js";

/** The options that say where the network is described. */
export interface SourceOptions {
  readonly snapshot?: string;
  readonly fleet?: string;
  readonly tree?: string;
  /** False after `--no-nix`. */
  readonly nix: boolean;
}

/** Adds `--snapshot`, `--fleet`, `--tree` and `--no-nix` to a command. */
export function addSourceOptions(command: Command): Command {
  return addTreeOptions(
    command
      .option("--snapshot <dir>", "a snapshot of the hosts' live state")
      .option(
        "--fleet <file>",
        "the fleet file; without --snapshot, the network is simulated from the config files",
      ),
  );
}

/** Adds `--tree` and `--no-nix`, for commands that need a fleet. */
export function addTreeOptions(command: Command): Command {
  return command
    .option("--tree <dir|git:rev>", "the config directory (default: that of the fleet file)")
    .addOption(noNixOption());
}

/** `--no-nix`, for every command that may evaluate NixOS modules. */
export function noNixOption(): Option {
  return new Option("--no-nix", "do not run nix-instantiate to evaluate NixOS modules");
}

/**
 * Reads those options. Defaults to `pointsman.yaml` in the working directory and its newest snapshot. Notes report the defaults used
 * and any mismatch between the snapshot and the fleet file.
 */
export function readSource(
  options: SourceOptions,
  context: CommandContext,
  quietCode?: string,
): NetworkSource {
  const { snapshot, fleet, tree = null } = options;
  const nix = options.nix ? "auto" : "never";
  if (snapshot === undefined && fleet === undefined) {
    const found = orFail(findSource(".", { tree, nix, nowMs: Date.now() }));
    noteTaken(found, context);
    return found.source.kind === "live" ? openState(found.source, context, quietCode) : found.source;
  }
  if (fleet === undefined) {
    if (tree === null) return { kind: "snapshot", directory: snapshot ?? "" };
    throw usageFailure(
      "`--tree` needs `--fleet`.",
      "Add `--fleet FILE`, or remove `--tree`. A snapshot has no config files.",
    );
  }
  const files: FleetSource = { kind: "fleet", file: fleet, tree, nix };
  return snapshot === undefined
    ? files
    : openState({ kind: "live", directory: snapshot, fleet: files }, context, quietCode);
}

/** Opens live state with its fleet, and names what only one of the two has. The caller reports issues with `quietCode` itself. */
export function openState(source: LiveSource, context: CommandContext, quietCode?: string): NetworkSource {
  const network = orFail(openNetwork(source));
  for (const { code, message } of network.issues)
    if (code.startsWith("live/") && code !== quietCode) context.note(`${message}\n`);
  return { kind: "open", network };
}

/** A fleet file, and its newest snapshot if both were found by default. */
export interface FoundFleetFile {
  readonly file: string;
  readonly snapshot: string | null;
  /** Tells the operator which default was used; null if the file was named. */
  readonly taken: string | null;
}

/** The named fleet file, or the one in the working directory with its newest snapshot. */
export function findFleet(named: string | undefined): FoundFleetFile {
  if (named !== undefined) return { file: named, snapshot: null, taken: null };
  const found = findSource(".", { tree: null, nowMs: Date.now() });
  if (!found.ok)
    throw usageFailure(
      "There is no `pointsman.yaml` in this directory.",
      "Pass `--fleet FILE`, or create one with `pointsman init HOST`.",
    );
  const { source, taken } = found.value;
  return source.kind === "live"
    ? { file: source.fleet.file, snapshot: source.directory, taken }
    : { file: source.file, snapshot: null, taken };
}
