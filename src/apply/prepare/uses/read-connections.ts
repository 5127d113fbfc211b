import { collectTraffic, type EndedRun } from "#hosts/collect/index.js";
import type { SessionOf } from "#hosts/probe/index.js";
import type { HostId, Snapshot, Traffic } from "#model/index.js";

/** What the hosts are connected to now. A host whose tables were not read has no entry. */
export type LiveTraffic = ReadonlyMap<HostId, Traffic>;

/** Reads the hosts' connections as `collect` does, but also those with public addresses, and not the probes of recent runs. */
export function readConnections(
  sessionOf: SessionOf,
  live: Snapshot,
  { recentRuns }: { readonly recentRuns: EndedRun },
): Promise<LiveTraffic> {
  return collectTraffic(sessionOf, [...live.hosts.values()], recentRuns, "compared");
}
