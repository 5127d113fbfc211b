import { type Cluster, isRestart } from "#model/index.js";
import { findRenumberings, type HostChange } from "#plan/index.js";
import type { Caveat } from "#plan-file/index.js";
import { caveat } from "./messages.js";

/** What the restarts among the steps of a plan mean for whoever carries it out. */
export function findRestartStepCaveats(
  changes: readonly HostChange[],
  clusters: readonly Cluster[],
): readonly Caveat[] {
  const hosts = changes.filter(({ operations }) => operations.some(isRestart)).map(({ host }) => host);
  const left = findRenumberings(changes, clusters)
    .flatMap(({ agents }) => agents)
    .flatMap(({ host, released, restarted }) => (released !== null && restarted === null ? [host] : []));
  return [
    ...(hosts.length === 0 ? [] : [caveat.runbookOnly(hosts)]),
    ...(left.length === 0 ? [] : [caveat.notRestarted(left)]),
  ];
}
