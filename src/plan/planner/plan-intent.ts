import { type Cluster, type Host, type HostId, type Invariant, MAIN_TABLE, roleOf } from "#model/index.js";
import { covers, overlaps, type Prefix } from "#model/ip/index.js";
import { findSshPorts, type SshPorts } from "#model/nodes/index.js";
import type { Quorum } from "#model/quorum/index.js";
import { type Network, type OpenedChange, tellEtcdMembers } from "#simulate/boot/index.js";
import { clusterNetwork } from "./cluster-needs.js";

/** The requirements of a change besides its target: which services run where, and the constraints on flows. */
export interface PlanIntent {
  readonly clusters: readonly Cluster[];
  readonly quorums?: readonly Quorum[] | undefined;
  readonly operator: HostId | null;
  readonly sshPorts: SshPorts;
  readonly invariants: readonly Invariant[];
}

/** The fleet file's declarations, the target's first, followed by the implicit ones. */
export function planIntent({
  before,
  after,
  quorums,
}: Pick<OpenedChange, "before" | "after" | "quorums">): PlanIntent {
  const fleet = after.fleet ?? before.fleet;
  return {
    clusters:
      fleet?.clusters.map((cluster) => tellServiceNetwork(tellEtcdMembers(cluster, before), before)) ?? [],
    quorums,
    operator: fleet?.operator ?? null,
    sshPorts: findSshPorts(fleet?.hosts ?? []),
    invariants: [...(fleet?.invariants ?? []), ...findIdleAnswers(before, after)],
  };
}

function tellServiceNetwork(cluster: Cluster, network: Network): Cluster {
  return { ...cluster, serviceCidr: clusterNetwork(network, cluster, "serviceCidr") };
}

/**
 * Finds unused flows that a narrower prefix ends. If the connected prefix of a host outside a cluster happens to cover the pod network,
 * it sends ARP requests for pod addresses, and each node answers for its own tunnel link. Pods never answer. A host with an explicit
 * route to pods is meant to reach them, and is left alone.
 */
function findIdleAnswers(before: Network, after: Network): readonly Invariant[] {
  return (
    (after.fleet ?? before.fleet)?.clusters.flatMap((cluster) => {
      const pods = clusterNetwork(before, cluster, "podCidr");
      return [...before.snapshot.hosts.values()].flatMap((host): readonly Invariant[] => {
        const target = after.snapshot.hosts.get(host.id);
        const isEnding = coversByChance(host, pods) && target !== undefined && !coversByChance(target, pods);
        if (roleOf(cluster, host.id) !== null || !isEnding) return [];
        return [
          {
            from: { kind: "host", host: host.id },
            to: { kind: "prefix", prefix: pods },
            expect: "free",
            why: "this host reaches the pod network only because its prefix overlaps it",
            source: cluster.source,
          },
        ];
      });
    }) ?? []
  );
}

/** Whether only a connected prefix that is wider than the pod network leads there. */
function coversByChance({ routes }: Host, pods: Prefix): boolean {
  const own = routes.filter(({ table, type }) => table === MAIN_TABLE && type === "unicast");
  const isMeant = own.some(({ destination }) => covers(pods, destination));
  const covering = own.filter(({ destination }) => destination.length > 0 && overlaps(destination, pods));
  return (
    !isMeant && covering.some(({ gateway, destination }) => gateway === null && covers(destination, pods))
  );
}
