import { deleteRoute } from "#model/difference/index.js";
import {
  type Cluster,
  type HostId,
  isRestart,
  isSameValue,
  nodeAddressOf,
  type Operation,
} from "#model/index.js";
import { contains, type Ip, prefix } from "#model/ip/index.js";
import type { HostChange } from "../phases/plan.js";
import { agentsAtOnce, isLeader } from "./batch-order.js";

/** The positions (1-based) of the renumbering steps among one host's operations; null if it has no such step. */
export interface Milestones {
  readonly host: HostId;
  readonly operations: number;
  /** It was the etcd leader when it was read. */
  readonly isLeader: boolean;
  /** The restart that adds both addresses to its certificates. */
  readonly certified: number | null;
  /** The first operation of its restart batch: the peer URLs, the order of its addresses, or the restart itself. */
  readonly begun: number | null;
  /** The last restart of its batch. */
  readonly restarted: number | null;
  /** Its new address becomes its only peer URL. */
  readonly closed: number | null;
  /** Under `host-gw`, the first operation after these that removes a route which it had only to reach peers during the move. */
  readonly unrouted: number | null;
  /** The first operation that takes an address away which others may still use. */
  readonly released: number | null;
}

/** The hosts that change while one cluster's servers are renumbered, each list in fleet order. */
export interface Renumbering {
  readonly cluster: string;
  readonly distribution: Cluster["distribution"];
  readonly servers: readonly Milestones[];
  readonly agents: readonly Milestones[];
  readonly agentsAtOnce: number;
  /** Hosts outside the cluster that give up an address in an old network of its servers, such as their router. */
  readonly others: readonly Milestones[];
}

/** One for each cluster in which a server restarts at a new address; not for the single step `etcd-peer`. */
export function findRenumberings(
  changes: readonly HostChange[],
  clusters: readonly Cluster[],
): readonly Renumbering[] {
  return clusters.flatMap((cluster) => {
    const among = (members: Cluster["servers"]): readonly HostChange[] => {
      const hosts = new Set(members.map(({ host }) => host));
      return changes.filter(({ host }) => hosts.has(host));
    };
    const [servers, agents] = [among(cluster.servers), among(cluster.agents)];
    const old = servers.flatMap((change) => findAddressLeft(change) ?? []);
    if (old.length === 0) return [];
    const members = new Set([...servers, ...agents]);
    const outside = changes.filter((change) => !members.has(change));
    const kept = new Set(changes.flatMap(({ stages }) => stages.at(-1)?.addresses.map(({ ip }) => ip) ?? []));
    const isBeside = ({ ip, length }: Deletion): boolean =>
      !kept.has(ip) && old.some((peer) => contains(prefix(ip, length), peer));
    return {
      cluster: cluster.name,
      distribution: cluster.distribution,
      servers: servers.map((change) => milestonesOf(change, isOldNodeAddress(change))),
      agents: agents.map((change) => milestonesOf(change, isOldNodeAddress(change))),
      agentsAtOnce: agentsAtOnce(cluster),
      others: outside
        .map((change) => milestonesOf(change, isBeside))
        .filter(({ released }) => released !== null),
    };
  });
}

/** The address at which a server ran before: that of its etcd member, else that of its node. */
function findAddressLeft({ stages, operations }: HostChange): Ip | null {
  const move = stages.find(({ etcdMove }) => etcdMove)?.etcdMove;
  if (move !== undefined) return move.oldIp;
  const [old, next] = [stages[0], stages.at(-1)].map(
    (stage) => stage?.owners?.nodeIp ?? stage?.owners?.announced?.ip,
  );
  const isMoved = next !== undefined && next !== old && !operations.some(({ kind }) => kind === "etcd-peer");
  return isMoved ? (old ?? null) : null;
}

type Deletion = Extract<Operation, { readonly kind: "address-delete" }>;

/** The addresses by which the cluster knows a member before the change, and which it does not have after it. */
export function oldNodeAddresses({ stages }: HostChange): readonly Ip[] {
  const [first, last] = [stages[0], stages.at(-1)];
  if (first === undefined || last === undefined) return [];
  return [first.etcdPeer, nodeAddressOf(first)]
    .flatMap((ip) => ip ?? [])
    .filter((ip) => !last.addresses.some((address) => address.ip === ip));
}

function isOldNodeAddress(change: HostChange): (deletion: Deletion) => boolean {
  const old = oldNodeAddresses(change);
  return ({ ip }) => old.includes(ip);
}

function milestonesOf(change: HostChange, isUsed: (deletion: Deletion) => boolean): Milestones {
  const { host, operations } = change;
  const numbered = (index: number): number | null => (index < 0 ? null : index + 1);
  const isBatch = (each: Operation): boolean => isRestart(each) && each.kind !== "etcd-certificates";
  return {
    host,
    operations: operations.length,
    isLeader: isLeader(change),
    certified: numbered(operations.findLastIndex(({ kind }) => kind === "etcd-certificates")),
    begun: numbered(
      operations.findIndex(
        (each) => isBatch(each) || each.kind === "etcd-urls" || each.kind === "address-last",
      ),
    ),
    restarted: numbered(operations.findLastIndex(isBatch)),
    closed: numbered(operations.findLastIndex((each) => each.kind === "etcd-urls" && each.names === "new")),
    unrouted: numbered(findUnrouting(change)),
    released: numbered(operations.findIndex((each) => each.kind === "address-delete" && isUsed(each))),
  };
}

function findUnrouting({ operations, stages }: HostChange): number {
  if (stages[0]?.overlay?.table.backend !== "host-gw") return -1;
  const moved = operations.findLastIndex((each) => isRestart(each) || each.kind === "etcd-urls");
  const removals = operations.flatMap((each, at) =>
    at < moved && each.kind === "route-add" && each.route.scope === "link" ? deleteRoute(each.route) : [],
  );
  return operations.findIndex((each, at) => at > moved && removals.some((other) => isSameValue(each, other)));
}
