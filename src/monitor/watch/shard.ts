import { cached, type Fleet, type HostId, loginsOf, memoized, sha256Of } from "#model/index.js";

/** One of `count` processes that watch a fleet together. */
export interface Shard {
  /** From 1. */
  readonly index: number;
  readonly count: number;
}

/** What one process does with each host that has a login. It follows from the fleet file alone, so shards need no coordination. */
export interface ShardHosts {
  /** They send its probes, and it alerts on their state. */
  readonly own: ReadonlySet<string>;
  /** The hosts that it logs in to: its own, and a sample of the others. They receive every kind of probe. */
  readonly read: readonly HostId[];
  /** The hosts of other shards that get a ping if they are not read. */
  readonly pinged: readonly HostId[];
  /** The number of hosts in all shards. */
  readonly total: number;
}

/** A watch without `--shard`. */
export const ONLY_SHARD: Shard = { index: 1, count: 1 };

/** These bound the cost of a shard, however large the fleet is. */
const MOST_SAMPLED = 32;
const MOST_PINGED = 1000;
const MOST_ROUTERS = 8;

const shardsOf = memoized((_fleet: Fleet) => new Map<string, ShardHosts>());

/** Such as `2/4`. */
export function formatShard({ index, count }: Shard): string {
  return `${index}/${count}`;
}

/** The hosts of a shard. A host's shard depends only on its name, so it keeps its baseline when others join or leave. */
export function hostsOfShard(fleet: Fleet, shard: Shard = ONLY_SHARD): ShardHosts {
  const known = shardsOf(fleet);
  return cached(known, formatShard(shard), () => {
    const logins = loginsOf(fleet);
    const own = new Set(logins.filter((host) => hashOf(host) % shard.count === shard.index - 1));
    // Each shard has its own order, so that the samples differ.
    const others = logins
      .filter((host) => own.size > 0 && !own.has(host))
      .map((host) => ({ host, rank: hashOf(`${shard.index} ${host}`) }))
      .sort((a, b) => a.rank - b.rank)
      .map(({ host }) => host);
    const sample = chooseSample(fleet, own, others);
    const read = logins.filter((host) => own.has(host) || sample.has(host));
    return { own, read, pinged: others.slice(0, MOST_PINGED), total: logins.length };
  });
}

function hashOf(text: string): number {
  return Number.parseInt(sha256Of(text).slice(0, 12), 16);
}

/**
 * Quorum and the virtual address can only be judged from all servers of a cluster, and the simulator needs the routers. Small segments
 * and clusters come next, since a host may have no peer there in its own shard.
 */
function chooseSample(
  fleet: Fleet,
  own: ReadonlySet<HostId>,
  others: readonly HostId[],
): ReadonlySet<HostId> {
  type Members = readonly { readonly host: HostId }[];
  const hasOwn = (members: Members): boolean => members.some(({ host }) => own.has(host));
  const othersAmong = (members: Members): readonly HostId[] => {
    const names = new Set(members.map(({ host }) => host));
    return others.filter((host) => names.has(host));
  };
  const clusters = fleet.clusters.filter(({ servers, agents }) => hasOwn(servers) || hasOwn(agents));
  const routers = fleet.hosts.flatMap(({ id, role }) => (role === "router" ? { host: id } : []));
  const groups = [...fleet.segments.map(({ ports }) => ports), ...clusters.map(({ agents }) => agents)];
  const neighbours = groups
    .filter(hasOwn)
    .sort((a, b) => a.length - b.length)
    .flatMap((members) => othersAmong(members).slice(0, 1));
  const ranked = new Set([...othersAmong(routers).slice(0, MOST_ROUTERS), ...neighbours, ...others]);
  return new Set([
    ...clusters.flatMap(({ servers }) => othersAmong(servers)),
    ...[...ranked].slice(0, MOST_SAMPLED),
  ]);
}
