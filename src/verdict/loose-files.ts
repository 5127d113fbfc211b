import type { HostId } from "#model/index.js";
import { fewQuoted } from "#model/text/index.js";
import type { Caveat } from "#plan/file/index.js";
import { findLooseFiles, placeLooseFiles } from "#plan/guarded/index.js";
import type { NetworkEnds } from "#plan/planner/index.js";
import type { Network } from "#simulate/boot/index.js";
import type { VerdictOptions } from "./request.js";

/** Which files without a known tool stop a plan. One that only one side has may just be ignored by git, or left out of a copy. */
export function countedFiles({ overridesChecks, guarded }: VerdictOptions): "none" | "edited" | "all" {
  if (overridesChecks === true) return "none";
  return guarded === true ? "all" : "edited";
}

/** The paths of the changed files that only a guarded step could write, for each host that is down or left out and has some. */
export function findMissedFiles(
  request: VerdictOptions,
  { down }: Network,
): ReadonlyMap<HostId, readonly string[]> {
  if (down === undefined) return new Map();
  const missed = [...findLooseFiles(down.whole, countedFiles(request))].filter(([host]) =>
    down.hosts.includes(host),
  );
  return new Map(missed.map(([host, files]) => [host, files.map(({ path }) => path)]));
}

/** Names the changed files of hosts that do not stop a proved plan, and that it does not write either. */
export function findUnwrittenFiles(ends: NetworkEnds): readonly Caveat[] {
  const paths = [...placeLooseFiles(ends, "all").keys()];
  if (paths.length === 0) return [];
  const message = `The plan leaves out the changes to ${fewQuoted(paths)}, which are not modelled. To include them, pass \`--guarded\`.`;
  return [{ kind: "request", message, notCovered: fewQuoted(paths) }];
}
