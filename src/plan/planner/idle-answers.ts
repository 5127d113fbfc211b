import { type Host, type Invariant, MAIN_TABLE, roleOf } from "#model/index.js";
import { covers, overlaps, type Prefix } from "#model/ip/index.js";
import type { Network } from "#simulate/boot/index.js";
import { clusterNetwork } from "./cluster-needs.js";

/**
 * Flows that nobody uses and that a narrower prefix ends: a host outside a cluster whose connected prefix happens to cover the pod
 * network asks for pod addresses by ARP, and each node answers for its own tunnel link. Pods answer none of it. A host that has a
 * route of its own to pods is meant to reach them, and is left as it is.
 */
export function findIdleAnswers(before: Network, after: Network): readonly Invariant[] {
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
            why: "a node that answers ARP for its own tunnel link is nobody's service",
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
