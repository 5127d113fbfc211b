import { statSync } from "node:fs";
import { dirname, join, resolve } from "node:path";
import { listSnapshots, readAppliedFiles } from "#workspace/index.js";
import { findLastFindings, findSharedFindings, SHARED_FINDINGS } from "../init/findings.js";

/**
 * The copies of hosts' files that another checkout has found or left on the hosts, with their digests, if that news came after a snapshot
 * was taken. The committed findings bring it, as in a `git pull`.
 */
export function findPulledFiles(fleet: string, directory: string): ReadonlyMap<string, string> {
  const folder = dirname(fleet);
  const snapshot = listSnapshots(folder).find((each) => resolve(each.directory) === resolve(directory));
  const writtenMs = statSync(join(folder, SHARED_FINDINGS), { throwIfNoEntry: false })?.mtimeMs ?? 0;
  if (snapshot === undefined || writtenMs <= snapshot.timeMs) return new Map();
  // This checkout's own commands write both findings alike.
  const own = findLastFindings(folder)?.findings.digests;
  const held = readAppliedFiles(directory)?.digests ?? {};
  const isNews = ([path, digest]: readonly [string, string]): boolean =>
    path.startsWith("hosts/") &&
    (own !== undefined || path in held) &&
    ![own?.[path], held[path]].includes(digest);
  return new Map(Object.entries(findSharedFindings(folder)?.digests ?? {}).filter(isNews));
}
