import { type Cluster, isRestart, type Operation } from "#model/index.js";
import { findRenumberings, type HostChange, type Strategy } from "#plan/index.js";
import type { Caveat } from "#plan-file/index.js";
import { caveat } from "./messages.js";

/** What the restarts among the steps of a plan mean for whoever carries it out. */
export function findRestartStepCaveats(
  changes: readonly HostChange[],
  clusters: readonly Cluster[],
  strategy: Strategy,
): readonly Caveat[] {
  const hosts = changes.filter(({ operations }) => operations.some(isRestart)).map(({ host }) => host);
  const left = findRenumberings(changes, clusters)
    .flatMap(({ agents }) => agents)
    .flatMap(({ host, released, restarted }) => (released !== null && restarted === null ? [host] : []));
  // The other strategies promise the pods of a stopped node nothing.
  const paused =
    strategy === "live" ? changes.filter(({ operations }) => operations.some(laysPodNetwork)) : [];
  return [
    ...(paused.length === 0 ? [] : [caveat.podGap(paused.map(({ host }) => host))]),
    ...(hosts.length === 0 ? [] : [caveat.runbookOnly(hosts)]),
    ...(left.length === 0 ? [] : [caveat.notRestarted(left)]),
  ];
}

function laysPodNetwork(operation: Operation): boolean {
  return operation.kind === "owner-acts" && operation.isRestart && operation.announced !== null;
}
