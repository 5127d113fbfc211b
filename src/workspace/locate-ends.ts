import { existsSync, statSync } from "node:fs";
import { dirname, isAbsolute, join } from "node:path";
import type { PlanFile } from "#plan/file/index.js";
import { FLEET_FILE } from "./find-working-state.js";
import { realPlace } from "./name-places.js";
import type { PlannedTree } from "./planned-tree.js";
import { pathOnDisk } from "./stored-path.js";
import { findCommit } from "./tree-reference.js";

type NamedEnds = Pick<
  PlanFile,
  "from" | "to" | "commits" | "files" | "fleetFile" | "readWith" | "down" | "snapshot"
>;

/**
 * Locates the start and target of a plan on this machine. Their names are relative to the fleet file: the given one, else the author's.
 * In older plans they are relative to the working directory; if a directory exists in both, the one with the plan's files is used.
 * `isAnywhere`: also search next to the author's fleet file for anything not next to the given one; not for a command that checks a
 * checkout.
 */
export function locateEnds(plan: NamedEnds, given: string | null, { isAnywhere = false } = {}): PlannedTree {
  const fleets = [given ?? [], plan.fleetFile ?? []].flat();
  const fleetFile = fleets.find((file) => existsSync(file)) ?? given ?? FLEET_FILE;
  const locate = (end: "from" | "to"): string => {
    const name = plan[end];
    if (name.startsWith("git:")) return locateRevision(fleetFile, name, plan.commits?.[end]);
    const beside = (isAnywhere ? [fleetFile, ...fleets] : [fleetFile]).map((file) => placeBeside(file, name));
    const places = [...beside, name].map((place) => pathOnDisk(place)).filter((place) => existsSync(place));
    return places.find((place) => hasFiles(place, plan)) ?? places[0] ?? name;
  };
  const leaveOut = (plan.down ?? []).flatMap(({ host, isLeftOut }) => (isLeftOut ? host : []));
  return {
    fleetFile,
    from: locate("from"),
    to: locate("to"),
    ...(plan.snapshot !== undefined && { held: placeBeside(fleetFile, plan.snapshot) }),
    ...(plan.readWith?.noNix && { nix: "never" }),
    ...(leaveOut.length > 0 && { leaveOut }),
  };
}

/** The path that a name in a plan file means. */
export function placeBeside(fleetFile: string, name: string): string {
  if (isAbsolute(name)) return name;
  // A link's parent differs from the parent of its target directory.
  return join(name.startsWith("..") ? realPlace(dirname(fleetFile)) : dirname(fleetFile), name);
}

/**
 * A commit is gone after a rebase, and a shallow clone never had it. Its substitute is checked against the plan's digests, like any
 * file tree.
 */
function locateRevision(fleetFile: string, name: string, commit: string | undefined): string {
  if (commit === undefined || !`git:${commit}`.startsWith(name)) return name;
  const known = [`git:${commit}`, "git:HEAD"].find((each) => findCommit(fleetFile, each) !== null);
  return known ?? dirname(fleetFile);
}

/** Ignores their contents: a stale checkout must not be skipped in favour of one that matches. */
function hasFiles(place: string, { files }: NamedEnds): boolean {
  return (
    !statSync(place).isDirectory() || files.some(({ path }) => existsSync(pathOnDisk(join(place, path))))
  );
}
