import {
  cached,
  distinctRoutes,
  everyStage,
  type HostId,
  leasesOf,
  memoized,
  type StagedHost,
} from "#model/index.js";
import { hostPrefix, type Ip, type Prefix } from "#model/ip/index.js";
import { concerns, findPrefixChange, type PrefixChange } from "./prefix-change.js";
import { inAnyStage } from "./tie-links.js";
import { findUsedAddresses, namedByRoute } from "./used-addresses.js";

const NOBODY: ReadonlySet<HostId> = new Set();

/** For a destination, the stages that stand for all of a host's. Hosts that need all are left out. Equal results are the same value. */
type MetStages = (to: Ip) => ReadonlyMap<HostId, readonly number[]>;

/**
 * Finds the stages of each host that a flow must be walked through: the first, and each one after a command that the
 * flow can meet. A router that widens its subnet in ten racks has dozens of stages, but each such command concerns only
 * the addresses between the two subnets. The hosts must be of one family.
 *
 * @param idleFor Gives the hosts of which no command concerns a destination.
 */
export function findMetStages(
  hosts: readonly StagedHost[],
  idleFor?: (to: Ip) => ReadonlySet<HostId>,
): MetStages {
  const { ofHost, distinct } = listUnusedChanges(hosts);
  const knownWith = memoized((_idle: ReadonlySet<HostId>) => new Map<string, ReturnType<MetStages>>());
  return (to) => {
    const idle = idleFor?.(to) ?? NOBODY;
    const isMet = (change: PrefixChange | null): boolean =>
      change === null || concerns(change, hostPrefix(to));
    const list = ({ id, stages }: StagedHost, at: number): readonly [HostId, readonly number[]][] => {
      const met = [...stages.keys()].filter(
        (stage) => stage === 0 || (!idle.has(id) && isMet(ofHost[at]?.[stage - 1] ?? null)),
      );
      return met.length < stages.length ? [[id, met]] : [];
    };
    return cached(knownWith(idle), String(distinct.map(isMet)), () => new Map(hosts.flatMap(list)));
  };
}

interface UnusedChanges {
  /** For each command of each host; null if any flow may meet it. */
  readonly ofHost: readonly (readonly (PrefixChange | null)[])[];
  readonly distinct: readonly PrefixChange[];
}

/** The changes of prefix length that concern no address which the fleet uses. Only a flow to such an address can meet them. */
function listUnusedChanges(hosts: readonly StagedHost[]): UnusedChanges {
  const judged = new Map<string, PrefixChange | null>();
  let used: readonly Prefix[] | null | undefined;
  const ifUnused = (change: PrefixChange): PrefixChange | null =>
    cached(judged, JSON.stringify(change), () => {
      if (used === undefined) used = listUsed(hosts);
      return used?.some((network) => concerns(change, network)) === false ? change : null;
    });
  const ofHost = hosts.map(({ stages }) =>
    stages.slice(1).map((stage, at) => {
      const change = findPrefixChange(stages[at] ?? stage, stage);
      return change && ifUnused(change);
    }),
  );
  return { ofHost, distinct: [...judged.values()].filter((change) => change !== null) };
}

/** Whatever a flow may have as its source or next hop, or be translated to; null if that may be any address. */
function listUsed(hosts: readonly StagedHost[]): readonly Prefix[] | null {
  const stages = hosts.flatMap(everyStage);
  const ips = new Set([
    ...inAnyStage(stages, ({ addresses }) => addresses).flatMap(({ ip, peer }) => [ip, peer]),
    ...inAnyStage(stages, ({ neighbours }) => neighbours).map(({ ip }) => ip),
    ...[...distinctRoutes(stages)].flatMap(namedByRoute),
  ]);
  const leased = inAnyStage(stages, leasesOf).flatMap(({ routes }) =>
    routes.map(({ destination }) => destination),
  );
  return (
    findUsedAddresses(stages)?.concat(
      [...ips].filter((ip) => ip !== null).map(hostPrefix),
      leased.filter(({ length }) => length > 0),
    ) ?? null
  );
}
