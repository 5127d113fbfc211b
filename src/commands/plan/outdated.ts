import { dirname } from "node:path";
import { attempt, type Failure, hasDigest, ok } from "#model/index.js";
import { findLaterRun } from "#output/terminal/index.js";
import { lastingStepsOf, type PlanFile } from "#plan/file/index.js";
import {
  findUnsynced,
  maskedDigest,
  openTree,
  placeOfTree,
  readAppliedFiles,
  realPlace,
} from "#workspace/index.js";
import { findLastFindings } from "../init/findings.js";
import { say } from "./messages.js";
import type { PlanOptions } from "./plan-options.js";
import { findPulledFiles } from "./pulled-files.js";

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
  const pulled = options.refresh ? [] : [...findPulledFiles(fleet, snapshot).keys()];
  if (pulled.length > 0) return say.olderThanFiles(pulled, isSnapshotNamed);
  const written = plan === null ? null : listWritten(plan);
  const paths = findOtherFiles(snapshot, fleet, from)
    .filter(([path, held]) => written === null || (written.has(path) && written.get(path) !== held))
    .map(([path]) => path);
  if (paths.length === 0) return null;
  if (!isHome(fleet, from)) return say.otherStart(paths);
  const unsynced = findUnsynced(snapshot, fleet).find(({ path }) => paths.includes(path));
  if (unsynced !== undefined) return say.unsynced(unsynced.run);
  return options.refresh ? say.editedCopies(paths) : say.otherFiles(paths, isSnapshotNamed);
}

/** Whether a config directory is the fleet file's own, as it is by default. */
export function isHome(fleet: string, tree: string | undefined): boolean {
  if (tree === undefined) return true;
  return !tree.startsWith("git:") && realPlace(placeOfTree(fleet, tree)) === realPlace(dirname(fleet));
}

/** The digests of the new files. A host may have its new file already, after a run that left out another. */
function listWritten(plan: PlanFile): ReadonlyMap<string, string | null> {
  const sources = lastingStepsOf(plan).flatMap(({ files }) => files.flatMap(({ source }) => source ?? []));
  return new Map([
    ...sources.map(({ path, sha256 }) => [path, sha256] as const),
    ...plan.files.map(({ path, after }) => [path, after] as const),
  ]);
}

/** A path in the checkout, and the digest of that file on its host; null if the host has none. */
type HeldFile = readonly [string, string | null];

/** The files of a config directory or commit of which the hosts have another version, as `init`, runs and refreshes have recorded. */
export function findOtherFiles(
  snapshot: string,
  fleet: string,
  from: string | undefined,
): readonly HeldFile[] {
  const last = findLastFindings(dirname(fleet));
  const isOfSnapshot = last !== null && realPlace(dirname(last.file)) === realPlace(snapshot);
  const copies = Object.entries(isOfSnapshot ? last.findings.digests : {});
  const applied = readAppliedFiles(snapshot);
  const known = new Map([
    ...copies.filter(([path]) => path.startsWith("hosts/")),
    ...Object.entries(applied?.digests ?? {}),
  ]);
  // The plan starts from the files that a host kept when it was left out.
  for (const { path } of applied?.behind ?? []) known.delete(path);
  const tree = known.size === 0 ? null : openTree(fleet, from);
  if (!tree?.ok) return [];
  const differs = ([path, digest]: HeldFile): boolean =>
    !hasDigest(tree.value.read(path), digest) && maskedDigest(tree.value, path) !== digest;
  const others = attempt(() => ok([...known].filter(differs)));
  return others.ok ? others.value : [];
}
