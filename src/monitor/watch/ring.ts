import { groupBy, type HostId } from "#model/index.js";
import { type BaselinePair, pairId } from "./baseline.js";

/** The pairs of a fleet, ready to be dealt out round by round. */
export interface Ring {
  readonly byId: ReadonlyMap<string, BaselinePair>;
  /** For each target, the probes expected to be delivered, by sender, starting with the sender after the target. */
  readonly turns: ReadonlyMap<string, readonly (readonly BaselinePair[])[]>;
  /** For each sender, its pings to the hosts of other shards that are not read. */
  readonly remote: ReadonlyMap<HostId, readonly BaselinePair[]>;
}

/** The parameters of a round. */
export interface RoundChoice {
  /** From 0. */
  readonly round: number;
  /** How many hosts probe each target. */
  readonly peers: number;
  /** Whether every pair is probed, including those expected to be lost or with no expectation. */
  readonly isFull: boolean;
  /** Pairs that did not end as expected the last time. */
  readonly red: Iterable<string>;
}

/** Orders the senders of each target as a ring of their names. */
export function buildRing(pairs: readonly BaselinePair[]): Ring {
  const working = pairs.filter(({ expected, isRemote }) => expected === "delivered" && !isRemote);
  const turns = [...groupBy(working, ({ target }) => target)].map(([target, own]) => {
    const senders = [...groupBy(own, ({ from }) => from)].sort(([a], [b]) => (a < b ? -1 : 1));
    const ordered = [
      ...senders.filter(([from]) => from > target),
      ...senders.filter(([from]) => from <= target),
    ];
    return [target, ordered.map(([, probes]) => probes)] as const;
  });
  const remote = groupBy(
    pairs.filter(({ isRemote }) => isRemote),
    ({ from }) => from,
  );
  return { byId: new Map(pairs.map((pair) => [pairId(pair), pair])), turns: new Map(turns), remote };
}

/**
 * The pairs that each host probes in a round. A target with n senders is probed by min(n, peers) of them per round, and the next round
 * continues where this one ends, so any ceil(n / peers) consecutive rounds cover every pair. In a full mesh, each host also probes that
 * many targets. It pings as many remote hosts in turn, even in a full round: all at once could overflow its neighbour table.
 */
export function choosePairs(
  { byId, turns, remote }: Ring,
  { round, peers, isFull, red }: RoundChoice,
): ReadonlyMap<HostId, readonly BaselinePair[]> {
  const chosen = new Set(isFull ? [...byId.values()].filter(({ isRemote }) => !isRemote) : []);
  const inTurn = <T>(all: readonly T[], turn: number): readonly T[] => {
    const start = (turn * peers) % all.length;
    const rest = all.slice(start, start + peers);
    return [...rest, ...all.slice(0, Math.min(start, peers - rest.length))];
  };
  for (const senders of turns.values()) for (const pair of inTurn(senders, round).flat()) chosen.add(pair);
  for (const pair of [...remote.values()].flatMap((pings, place) => inTurn(pings, round + place)))
    chosen.add(pair);
  for (const id of red) {
    const pair = byId.get(id);
    if (pair !== undefined) chosen.add(pair);
  }
  return groupBy(chosen, ({ from }) => from);
}
