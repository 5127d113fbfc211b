import { type Cluster, type Host, type Invariant, MAIN_TABLE } from "#model/index.js";
import { covers, overlaps, type Prefix, samePrefix } from "#model/ip/index.js";
import type { Network } from "#simulate/boot/index.js";

/**
 * Flows that nobody uses and that a narrower prefix ends: a host outside a cluster whose connected prefix happens to cover the pod
 * network asks for pod addresses by ARP, and each node answers for its own tunnel link. Pods answer none of it. A host that has a
 * route of its own to pods is meant to reach them, and is left as it is.
 */
export function findIdleAnswers(before: Network, after: Network): readonly Invariant[] {
  return (
    (after.fleet ?? before.fleet)?.clusters.flatMap((cluster) => {
      const pods = podNetwork(before, cluster);
      const members = new Set([...cluster.servers, ...cluster.agents].map(({ host }) => host));
      return [...before.snapshot.hosts.values()].flatMap((host): readonly Invariant[] => {
        const target = after.snapshot.hosts.get(host.id);
        const isEnding = coversByChance(host, pods) && target !== undefined && !coversByChance(target, pods);
        if (members.has(host.id) || !isEnding) return [];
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

function podNetwork({ configurations }: Network, { servers, podCidr }: Cluster): Prefix {
  const stated = servers.flatMap(({ host }) => configurations.get(host)?.k3s?.podCidr ?? []);
  return stated[0] ?? podCidr;
}

/** Whether only a connected prefix that is wider than the pod network leads there. */
function coversByChance({ routes }: Host, pods: Prefix): boolean {
  const own = routes.filter(({ table, type }) => table === MAIN_TABLE && type === "unicast");
  const isMeant = own.some(({ destination }) => covers(pods, destination) || samePrefix(destination, pods));
  const covering = own.filter(({ destination }) => destination.length > 0 && overlaps(destination, pods));
  return (
    !isMeant && covering.some(({ gateway, destination }) => gateway === null && covers(destination, pods))
  );
}
