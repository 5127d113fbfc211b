import type { HostId } from "#model/index.js";
import { findLooseFiles } from "#plan/guarded/index.js";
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
