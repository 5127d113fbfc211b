import { parseChange } from "#formats/change/index.js";
import { failureOfIssues } from "#model/index.js";
import { type CommandContext, CommandFailure, findFleet, orFail } from "#output/terminal/index.js";
import { readNamedFile } from "#workspace/index.js";
import { refresh } from "../refresh/refresh.js";
import { isHome } from "./outdated.js";
import type { PlanOptions } from "./plan-options.js";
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
  return { ...options, fleet, snapshot: await refresh({ ...options, fleet, followsHosts }, context) };
}

/** A mistake in the change file is reported before any host is contacted. */
function checkChange(path: string): void {
  const parsed = parseChange(orFail(readNamedFile(path, "change file")), path);
  if (!parsed.ok) throw new CommandFailure(failureOfIssues(parsed.error, ""));
}
