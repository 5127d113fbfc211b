import {
  factsOfService,
  type HostId,
  holdsIp,
  type Operation,
  restartsNode,
  takesFiles,
} from "#model/index.js";
import type { Ip } from "#model/ip/index.js";
import type { Caveat } from "#plan/file/index.js";
import type { HostChange, Strategy } from "#plan/search/index.js";
import { findSecondRestart, lastRestartOf, laysPodNetwork } from "#plan/steps/index.js";
import { caveat } from "./messages.js";
import { namePodNetworkProgram } from "./node-programs.js";

/** What a plan's restarts mean for the operator. */
export function findRestartStepCaveats(
  changes: readonly HostChange[],
  strategy: Strategy,
): readonly Caveat[] {
  // The other strategies give no guarantee for the pods of a stopped node.
  const paused =
    strategy === "live" ? changes.filter(({ operations }) => operations.some(laysPodNetwork)) : [];
  const moved = changes.filter((change) => addressLeftBy(change) !== undefined);
  const bare = moved.filter((change) => strategy !== "live" || !startsWithOldAddress(change));
  const kubelets = changes.filter(({ stages }) => {
    const { moves, settings, service } = stages[0]?.owners ?? {};
    return moves !== undefined || (settings?.kind === "endpoint" && factsOfService(service).storesAddresses);
  });
  const about = (
    some: readonly HostChange[],
    say: (hosts: readonly HostId[]) => Caveat,
  ): readonly Caveat[] => (some.length === 0 ? [] : [say(some.map(({ host }) => host))]);
  return [
    ...about(paused, (hosts) => caveat.podGap(hosts, namePodNetworkProgram(paused[0]?.stages[0]))),
    ...about(kubelets, caveat.unreadyPods),
    ...about(moved, caveat.policiesOff),
    ...about(bare, caveat.startWithoutOld),
  ];
}

/** Only for a node that restarts twice. */
function addressLeftBy(change: HostChange): Ip | undefined {
  return findSecondRestart(change, { fromStage: 0, toStage: change.operations.length }, "rollback")[0]
    ?.nodeIp;
}

function startsWithOldAddress(change: HostChange): boolean {
  const [stage, old] = [change.stages[lastRestartOf(change)], addressLeftBy(change)];
  return stage !== undefined && old !== undefined && holdsIp(stage, old);
}

/** The hosts that a step restarts with the target's files. `etcd-peer` does not count: it leaves the certificates to the operator. */
export function findRestarted(changes: readonly HostChange[]): ReadonlySet<HostId> {
  const isBatch = (operation: Operation): boolean =>
    restartsNode(operation) && takesFiles(operation) && operation.kind !== "etcd-certificates";
  const restarted = changes.filter(
    ({ operations }) => operations.some(isBatch) && !operations.some(({ kind }) => kind === "etcd-peer"),
  );
  return new Set(restarted.map(({ host }) => host));
}
