import { deleteRoute } from "#model/difference/index.js";
import {
  bareOperation,
  type Cluster,
  type HostId,
  holdsIp,
  isRestart,
  isSameValue,
  type Operation,
  takesFiles,
  viewOf,
} from "#model/index.js";
import { contains, FAMILIES, familyOf, type Ip, prefix } from "#model/ip/index.js";
import { nodeAddressesOf } from "#model/nodes/index.js";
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
    const old = servers.flatMap((change) => findAddressesLeft(change));
    if (old.length === 0) return [];
    const members = new Set([...servers, ...agents]);
    const outside = changes.filter((change) => !members.has(change));
    const kept = new Set(changes.flatMap(({ stages }) => addressesAtEnd({ stages })));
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

/** The addresses of both families that a host has after its change. */
export function addressesAtEnd({ stages }: Pick<HostChange, "stages">): readonly Ip[] {
  const last = stages.at(-1);
  return [...(last?.addresses ?? []), ...(last?.ipv6?.addresses ?? [])].map(({ ip }) => ip);
}

/** The addresses at which a server ran before: that of its etcd member, and those of its node in any other family. */
function findAddressesLeft({ stages, operations }: HostChange): readonly Ip[] {
  const [first, last] = [stages[0], stages.at(-1)];
  if (first === undefined || last === undefined) return [];
  const peer = stages.find(({ etcdMove }) => etcdMove)?.etcdMove?.oldIp;
  const isAtOnce = operations.some(({ kind }) => kind === "etcd-peer");
  return FAMILIES.flatMap((family) => {
    if (peer !== undefined && familyOf(peer) === family) return peer;
    const [old, next] = [first, last].map((end) => viewOf(end, family).owners);
    const pairs = [
      [old?.nodeIp, next?.nodeIp],
      [old?.announced?.ip, next?.announced?.ip],
    ];
    return isAtOnce ? [] : (pairs.find(([was, is]) => is !== undefined && is !== was)?.[0] ?? []);
  });
}

type Deletion = Extract<Operation, { readonly kind: "address-delete" }>;

/** The addresses by which the cluster knows a member before the change, and which it does not have after it. */
export function oldNodeAddresses({ stages }: HostChange): readonly Ip[] {
  const [first, last] = [stages[0], stages.at(-1)];
  if (first === undefined || last === undefined) return [];
  return [first.etcdPeer, ...nodeAddressesOf(first), first.owners?.ipv6?.announced?.ip]
    .flatMap((ip) => ip ?? [])
    .filter((ip) => !holdsIp(last, ip));
}

function isOldNodeAddress(change: HostChange): (deletion: Deletion) => boolean {
  const old = oldNodeAddresses(change);
  return ({ ip }) => old.includes(ip);
}

function milestonesOf(change: HostChange, isUsed: (deletion: Deletion) => boolean): Milestones {
  const { host, operations } = change;
  const numbered = (index: number): number | null => (index < 0 ? null : index + 1);
  const isBatch = (each: Operation): boolean => takesFiles(each) && each.kind !== "etcd-certificates";
  const earlier = operations.findLastIndex((each) => isRestart(each) && !takesFiles(each));
  return {
    host,
    operations: operations.length,
    isLeader: isLeader(change),
    certified: numbered(operations.findLastIndex(({ kind }) => kind === "etcd-certificates")),
    begun: numbered(
      operations.findIndex(
        (each, at) =>
          at > earlier && (isBatch(each) || each.kind === "etcd-urls" || each.kind === "address-last"),
      ),
    ),
    restarted: numbered(operations.findLastIndex(isBatch)),
    closed: numbered(operations.findLastIndex((each) => each.kind === "etcd-urls" && each.names === "new")),
    unrouted: numbered(findUnrouting(change)),
    released: numbered(
      operations
        .map(bareOperation)
        .findIndex(
          (each, at) => each.kind === "address-delete" && isUsed(each) && !isOnlyMoved(change, at, each),
        ),
    ),
  };
}

/** A cutover may take an address from one interface only to put it on another. */
function isOnlyMoved({ stages }: HostChange, at: number, { ip }: Deletion): boolean {
  const end = stages[at]?.isInCutover ? stages.slice(at).find(({ isInCutover }) => !isInCutover) : undefined;
  return end !== undefined && holdsIp(end, ip);
}

function findUnrouting(change: HostChange): number {
  const [start] = change.stages;
  if ((start?.overlay ?? start?.ipv6?.overlay)?.table.backend !== "host-gw") return -1;
  const operations = change.operations.map(bareOperation);
  const moved = operations.findLastIndex((each) => isRestart(each) || each.kind === "etcd-urls");
  const removals = operations.flatMap((each, at) =>
    at < moved && each.kind === "route-add" && each.route.scope === "link" ? deleteRoute(each.route) : [],
  );
  return operations.findIndex((each, at) => at > moved && removals.some((other) => isSameValue(each, other)));
}
