import { findDifference } from "#model/difference/index.js";
import type { Host } from "#model/index.js";

/** The states that a live host goes through to its target; null if no link changes, or no commands lead there. */
export function findLinkStages(host: Host, target: Host): readonly Host[] | null {
  const way = target.links === host.links ? null : findDifference(host, target);
  return way?.kind === "found" ? way.stages : null;
}
