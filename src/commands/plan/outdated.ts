import { dirname } from "node:path";
import { attempt, type Failure, hasDigest, ok } from "#model/index.js";
import { fewQuoted } from "#model/text/index.js";
import { type CommandContext, findLaterRun } from "#output/terminal/index.js";
import { listWritten, type PlanFile } from "#plan/file/index.js";
import {
  compareHeldFiles,
  digestOfText,
  findUnsynced,
  listHeldFiles,
  loadFleet,
  maskedDigest,
  openTree,
  placeOfTree,
  readAppliedFiles,
  realPlace,
} from "#workspace/index.js";
import { findLastFindings } from "../init/findings.js";
import { say } from "./messages.js";
import type { PlanOptions } from "./plan-options.js";

/**
 * Why the start of a plan is not what the hosts have, as far as that is known without asking them. Given a plan, only the files that it
 * writes count, since `apply` compares only those.
 */
export function findOutdated(
  options: PlanOptions & { readonly isSnapshotNamed: boolean },
  plan: PlanFile | null = null,
): Failure | null {
  const { fleet, snapshot, from, isSnapshotNamed } = options;
  if (fleet === undefined || snapshot === undefined || options.toSnapshot !== undefined) return null;
  const run = options.refresh ? undefined : findLaterRun({ fleet, snapshot }, options);
  if (run !== undefined) return say.olderThanRun(run, isSnapshotNamed);
  const written = plan === null ? null : listWritten(plan);
  const paths = findOtherFiles(snapshot, fleet, options)
    .filter(([path, held]) => written === null || (written.has(path) && written.get(path) !== held))
    .map(([path]) => path);
  if (paths.length === 0) return null;
  if (!isHome(fleet, from)) return say.otherStart(paths);
  const unsynced = findUnsynced(snapshot, fleet).find(({ path }) => paths.includes(path));
  if (unsynced !== undefined) return say.unsynced(unsynced.run);
  return options.refresh || options.load ? say.drifted(paths) : say.otherFiles(paths, isSnapshotNamed);
}

/** A change file starts from the hosts' own files, so the plan leaves their differences from the checkout as they are. */
export function noteOtherFiles(
  { fleet: fleetFile, snapshot, change, from }: PlanOptions,
  context: CommandContext,
): void {
  if (fleetFile === undefined || snapshot === undefined || change === undefined) return;
  const [loaded, tree] = [loadFleet(fleetFile), openTree(fleetFile, from)];
  if (!loaded.ok || !tree.ok) return;
  const files = compareHeldFiles({ fleetFile, fleet: loaded.value.fleet, tree: tree.value, snapshot });
  const paths = [...new Set(files.map(({ path }) => path))];
  if (paths.length > 0)
    context.note(
      `Warning: The hosts have another version of ${fewQuoted(paths)}, and the plan starts from that. See \`pointsman check\`.\n`,
    );
}

/** Whether a config directory is the fleet file's own, as it is by default. */
export function isHome(fleet: string, tree: string | undefined): boolean {
  if (tree === undefined) return true;
  return !tree.startsWith("git:") && realPlace(placeOfTree(fleet, tree)) === realPlace(dirname(fleet));
}

/** A path in the checkout, and the digest of that file on its host; null if the host has none. */
type HeldFile = readonly [string, string | null];

/** The files of which the hosts have another version than a plan starts from. Where the snapshot has the text, it starts from that. */
function findOtherFiles(snapshot: string, fleet: string, { from, load }: PlanOptions): readonly HeldFile[] {
  const last = findLastFindings(dirname(fleet));
  const isOfSnapshot = last !== null && realPlace(dirname(last.file)) === realPlace(snapshot);
  const copies = Object.entries(isOfSnapshot ? last.findings.digests : {});
  const applied = readAppliedFiles(snapshot);
  const known = new Map([
    ...copies.filter(([path]) => path.startsWith("hosts/")),
    ...Object.entries(applied?.digests ?? {}),
  ]);
  const loaded = loadFleet(fleet);
  for (const { path, text, isUnlisted } of loaded.ok ? listHeldFiles(snapshot, loaded.value.fleet) : []) {
    if (load === undefined || isUnlisted) known.delete(path);
    else known.set(path, digestOfText(text));
  }
  const tree = known.size === 0 ? null : openTree(fleet, from);
  if (!tree?.ok) return [];
  const differs = ([path, digest]: HeldFile): boolean =>
    !hasDigest(tree.value.read(path), digest) && maskedDigest(tree.value, path) !== digest;
  const others = attempt(() => ok([...known].filter(differs)));
  return others.ok ? others.value : [];
}
