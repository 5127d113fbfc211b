import type { Cluster } from "./fleet.js";
import type { HostId } from "./identifiers.js";
import { memoized } from "./memoized.js";

type Role = "server" | "agent";

/** A host's role in a cluster, or null if it is not a member. */
export function roleOf(cluster: Cluster, host: HostId): Role | null {
  return indexRoles(cluster).get(host) ?? null;
}

const indexRoles = memoized(
  ({ servers, agents }: Cluster): ReadonlyMap<HostId, Role> =>
    new Map([
      ...servers.map(({ host }) => [host, "server"] as const),
      ...agents.map(({ host }) => [host, "agent"] as const),
    ]),
);
