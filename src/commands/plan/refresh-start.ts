import { dirname } from "node:path";
import { parseChange } from "#formats/change/index.js";
import { failureOfIssues } from "#model/index.js";
import {
  type CommandContext,
  CommandFailure,
  findFleet,
  orFail,
  withKeptSshConfig,
} from "#output/terminal/index.js";
import { readNamedFile } from "#workspace/index.js";
import { recordCopiedFiles } from "../refresh/record-copied-files.js";
import { refresh } from "../refresh/refresh.js";
import { updateFindings } from "../sync/update-findings.js";
import { say } from "./messages.js";
import { isHome } from "./outdated.js";
import type { PlanOptions } from "./plan-options.js";
import { findPulledFiles } from "./pulled-files.js";
import { findUncommitted } from "./uncommitted.js";

/** Reads the hosts, and returns the options with the new snapshot as the start. */
export async function refreshStart(given: PlanOptions, context: CommandContext): Promise<PlanOptions> {
  const { change, from, to, toFleet, load } = given;
  if (change !== undefined) checkChange(change);
  const isUncommitted = [given.fleet, change, from, to, toFleet, load].every((each) => each === undefined);
  const options = isUncommitted
    ? { ...given, ...findUncommitted({ ...context, note: () => undefined }) }
    : given;
  const { file: fleet } = findFleet(options.fleet);
  const followsHosts =
    isHome(fleet, options.from) && (options.to === undefined || !isHome(fleet, options.to));
  const snapshot = await refresh({ ...options, fleet, followsHosts }, context);
  await recordCopiedFiles({ ...options, fleet, snapshot }, context);
  return { ...options, fleet, snapshot };
}

/**
 * Replaces a snapshot that was picked by default if the hosts are known to have changed since. Writes no config file. If the hosts that have
 * changed cannot be read, the snapshot stays.
 */
export async function replaceOldSnapshot(
  options: PlanOptions,
  context: CommandContext,
): Promise<PlanOptions> {
  const { fleet, snapshot, change } = options;
  if (fleet === undefined || snapshot === undefined) return options;
  const pulled = findPulledFiles(fleet, snapshot);
  if (pulled.size === 0) return options;
  if (change !== undefined) checkChange(change);
  const needed = [...pulled.keys()];
  context.note(`${say.olderThanFiles(needed, false).message}\n`);
  try {
    const reached = withKeptSshConfig(options, context);
    const fresh = await refresh({ ...reached, fleet, followsHosts: false, needed }, context);
    await updateFindings(dirname(fleet), { digests: Object.fromEntries(pulled), states: {} });
    return { ...options, snapshot: fresh };
  } catch (error) {
    if (!(error instanceof CommandFailure)) throw error;
    context.note(say.keptSnapshot(error.failure));
    return options;
  }
}

/** A mistake in the change file is reported before any host is contacted. */
function checkChange(path: string): void {
  const parsed = parseChange(orFail(readNamedFile(path, "change file")), path);
  if (!parsed.ok) throw new CommandFailure(failureOfIssues(parsed.error, ""));
}
