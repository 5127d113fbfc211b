import { grouped, type HostId, tryRead } from "#model/index.js";
import { findIps, formatIp, type Ip } from "#model/ip/index.js";
import { findNodes, nodeMovesOf } from "#model/nodes/index.js";
import { about, type RefusedOutcome, refused } from "#plan/planner/index.js";
import type { OpenedChange } from "#simulate/boot/index.js";
import { listChangedSources } from "./changed-sources.js";
import { findEditedFiles } from "./edited-files.js";
import { say } from "./messages.js";

/**
 * One objection for each program that would give nodes their old addresses again, unless its sources get the new ones in the same
 * change. The cluster would keep the new ones, as in etcd's peer URLs.
 */
export function refuseUndoneAddresses(ends: OpenedChange): readonly RefusedOutcome[] {
  const { before, after } = ends;
  const nodes = findNodes(before.snapshot.hosts, before.fleet?.clusters ?? []);
  const movesOf = (id: HostId) =>
    nodes.has(id) ? nodeMovesOf(before.snapshot.hosts.get(id), after.snapshot.hosts.get(id)) : [];
  if ([...nodes.keys()].every((id) => movesOf(id).length === 0)) return [];
  const holds = (path: string, wanted: Ip): boolean =>
    findIps(tryRead(() => after.tree?.read(path)) ?? "").some(({ ip }) => ip === wanted);
  return grouped(findEditedFiles(ends), ({ owner }) => owner).flatMap((files) => {
    const [{ owner }] = files;
    const sources = listChangedSources(ends, owner);
    const moves = files.flatMap(({ host, path }) =>
      movesOf(host)
        .filter(({ newIp }) => holds(path, newIp) && !sources.some((source) => holds(source, newIp)))
        .map(({ oldIp, newIp }) => `${host}: ${formatIp(oldIp)} -> ${formatIp(newIp)}`),
    );
    return moves.length === 0 ? [] : about([owner], refused(say.undone(owner, [...new Set(moves)])));
  });
}
