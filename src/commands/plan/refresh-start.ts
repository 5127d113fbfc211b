import { parseChange } from "#formats/change/index.js";
import { failureOfIssues } from "#model/index.js";
import { type CommandContext, CommandFailure, findFleet, orFail } from "#output/terminal/index.js";
import { readNamedFile } from "#workspace/index.js";
import { recordCopiedFiles } from "../refresh/record-copied-files.js";
import { refresh } from "../refresh/refresh.js";
import { isHome } from "./outdated.js";
import type { PlanOptions } from "./plan-options.js";

/** Reads the hosts, and returns the options with the new snapshot as the start. */
export async function refreshStart(options: PlanOptions, context: CommandContext): Promise<PlanOptions> {
  const { change, from, to, load } = options;
  if (change !== undefined) checkChange(change);
  const { file: fleet } = findFleet(options.fleet);
  const hasOtherTarget = (change ?? load) !== undefined || (to !== undefined && !isHome(fleet, to));
  const followsHosts = isHome(fleet, from) && hasOtherTarget;
  const snapshot = await refresh({ ...options, fleet, followsHosts }, context);
  await recordCopiedFiles({ ...options, fleet, snapshot }, context);
  return { ...options, fleet, snapshot };
}

/** A mistake in the change file is reported before any host is contacted. */
function checkChange(path: string): void {
  const parsed = parseChange(orFail(readNamedFile(path, "change file")), path);
  if (!parsed.ok) throw new CommandFailure(failureOfIssues(parsed.error, ""));
}
