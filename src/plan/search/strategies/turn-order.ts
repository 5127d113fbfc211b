import type { HostChange } from "../phases/plan.js";

/** Agents are away in so many groups at most: each is a phase with its gate, and a class of its own in the proof of every later one. */
const MAX_GROUPS = 5;

/** How many agents of a cluster may be away at one time. */
export function agentsAtOnce({ agents }: { readonly agents: readonly unknown[] }): number {
  return Math.max(1, Math.ceil(agents.length / MAX_GROUPS));
}

/** Whether the host had etcd's leader when it was read. */
export function isLeader({ stages }: HostChange): boolean {
  return stages[0]?.etcdHealth?.isLeader === true;
}

/** For a first round of restarts: the leader hands over once, when all others have restarted. */
export function leaderLast<T>(servers: readonly T[], leads: (server: T) => boolean): readonly T[] {
  return [...servers.filter((server) => !leads(server)), ...servers.filter(leads)];
}

/** For a second round: the leader of the first one has handed over to the last of this one, which so has to be another server. */
export function leaderNotLast<T>(servers: readonly T[], leads: (server: T) => boolean): readonly T[] {
  const last = servers.at(-1);
  return last !== undefined && leads(last)
    ? [...servers.slice(0, -2), ...servers.slice(-2).reverse()]
    : servers;
}
