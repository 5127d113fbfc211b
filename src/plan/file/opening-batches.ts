import type { Fleet, HostId, Snapshot } from "#model/index.js";
import type { Quorum } from "#model/quorum/index.js";
import { orderGuarded } from "./guarded-order.js";
import type { GuardedStep } from "./guarded-schema.js";
import { storeCluster } from "./stored-clusters.js";

/** The start of a change, as far as it orders the hosts. */
interface OrderedStart {
  readonly fleet: Fleet | null;
  readonly before: Snapshot;
  readonly quorums?: readonly Quorum[] | undefined;
}

/** The batches of steps that run before the last proved phase. The planner gives each a phase of its own. */
export function batchEarlySteps(
  steps: readonly GuardedStep[],
  { fleet, before, quorums = [] }: OrderedStart,
): GuardedStep[][] {
  const plan = {
    operator: fleet?.operator ?? null,
    quorums,
    hosts: (fleet?.hosts ?? []).map(({ id, role, os }) => ({ name: id, role, os })),
    clusters: (fleet?.clusters ?? []).map(storeCluster),
  };
  return orderGuarded(steps, { plan, before }, findVipHolders(fleet, before));
}

/** The hosts that hold a cluster's virtual IP. */
export function findVipHolders(fleet: Fleet | null, { hosts }: Snapshot): ReadonlySet<HostId> {
  const vips = new Set(fleet?.clusters.map(({ vip }) => vip));
  const holders = [...hosts.values()].filter(({ addresses }) => addresses.some(({ ip }) => vips.has(ip)));
  return new Set(holders.map(({ id }) => id));
}
