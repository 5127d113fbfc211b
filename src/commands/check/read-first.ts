import {
  type CommandContext,
  CommandFailure,
  findFleet,
  type RefreshChoice,
  readsHosts,
  type SourceOptions,
  withKeptSshConfig,
} from "#output/terminal/index.js";
import { refresh } from "../refresh/refresh.js";

/** Reads the hosts unless the options rule that out, and returns the options with the new snapshot. Without an answer, nothing is known. */
export async function readHostsFirst(
  options: SourceOptions & RefreshChoice,
  context: CommandContext,
): Promise<SourceOptions> {
  if (!readsHosts(options, { snapshot: options.snapshot, tree: options.tree })) return options;
  const reached = withKeptSshConfig({ ...options, fleet: findFleet(options.fleet).file }, context);
  try {
    return { ...reached, snapshot: await refresh({ ...reached, followsHosts: false }, context) };
  } catch (error) {
    if (!(error instanceof CommandFailure) || error.failure.kind === "usage") throw error;
    throw new CommandFailure({ ...error.failure, kind: "unknown" });
  }
}
