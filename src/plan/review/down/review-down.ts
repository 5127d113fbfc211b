import {
  type Cluster,
  configuredAddresses,
  type Host,
  type HostId,
  isSameValue,
  mapHosts,
  roleOfLink,
  type Snapshot,
  writeOut,
} from "#model/index.js";
import { formatIp } from "#model/ip/index.js";
import { fewQuoted, shellQuote } from "#model/text/index.js";
import { findChangedFiles } from "#plan/file/index.js";
import { type PlanOutcome, planIntent, type RefusedOutcome, refused } from "#plan/planner/index.js";
import { findEtcdMembers } from "#plan/search/index.js";
import { changeBetween, type DownHosts, type Network, type OpenedChange } from "#simulate/boot/index.js";
import { findQuorumNeed, findRouteNeed, type Voters } from "./find-need.js";

/**
 * Refuses a change that touches a host that is down, or whose traffic or cluster cannot do without one. Null otherwise. `guarded`: the
 * hosts with changed files that no reader reads.
 */
export function refuseForDownHosts(change: OpenedChange, guarded: readonly HostId[]): RefusedOutcome | null {
  const { before, after, down } = change;
  if (down === null) return null;
  const states = [before, after].map(({ snapshot }) => withBootedHosts(snapshot, down));
  const needed =
    findQuorumNeed(down.hosts, listWholeVoters(down), { strategy: "live", changes: [], guarded: [] }) ??
    findRouteNeed(down.hosts, states, planIntent(change));
  if (needed !== null) return refused(needed);
  const touched = findTouchedHosts(down, guarded).filter((host) => !down.leftOut.includes(host));
  return touched.length === 0 ? null : refused(describeTouched(touched));
}

/** Says that a change touches these hosts, and how to go on without them. */
export function describeTouched(hosts: readonly HostId[]): string {
  const options = hosts.map((host) => `--leave-out ${shellQuote(host)}`).join(" ");
  const pronoun = hosts.length === 1 ? "it" : "them";
  return `The change touches ${fewQuoted(hosts)}, which did not answer when the snapshot was taken. To change the other hosts now, add \`${options}\`. To include ${pronoun}, bring ${pronoun} back and run \`pointsman collect\`.`;
}

/** Giving a host's address to another one touches it too. A host that leaves the fleet file needs no step. */
function findTouchedHosts({ hosts, whole }: DownHosts, guarded: readonly HostId[]): readonly HostId[] {
  const { before, after } = whole;
  const edited = new Set([...guarded, ...findChangedFiles(whole).map(({ host }) => host)]);
  const stepsOf = ({ configurations }: Network, id: HostId) =>
    configurations.get(id)?.steps.map(({ operation }) => operation);
  const sharersOf = ({ snapshot }: Network, id: HostId): number => {
    const own = new Set(listStatedAddresses(snapshot.hosts.get(id)));
    return [...snapshot.hosts.values()].flatMap(listStatedAddresses).filter((each) => own.has(each)).length;
  };
  const isTouched = (id: HostId): boolean =>
    edited.has(id) ||
    whole.requested.has(id) ||
    !isSameValue(stepsOf(before, id), stepsOf(after, id)) ||
    sharersOf(after, id) > sharersOf(before, id);
  return hosts.filter((id) => after.snapshot.hosts.has(id) && isTouched(id));
}

/** The addresses that a host's files set. Those of flannel are left out, since no file says which pod network a node has. */
export function listStatedAddresses(host: Host | undefined): string[] {
  return configuredAddresses(host ?? { addresses: [] })
    .filter(({ scope, source, link }) => scope === "global" && source !== null && roleOfLink(link) === null)
    .map(({ ip }) => formatIp(ip));
}

/** The search counts only the etcd members that run, so its refusal may not make sense without those that are down. */
export function nameDownMembers(outcome: PlanOutcome, { down }: OpenedChange): PlanOutcome {
  if (down === null || outcome.kind !== "refused" || outcome.broken.length > 0) return outcome;
  const members = listWholeVoters(down).flatMap((voters) => (voters.hasEtcd ? voters.members : []));
  const lost = down.hosts.filter((host) => members.includes(host));
  if (lost.length === 0) return outcome;
  return {
    ...outcome,
    why: `etcd has to do without ${fewQuoted(lost)}, which did not answer. ${outcome.why}`,
  };
}

/** The state with the hosts that are down as their old files would start them. */
function withBootedHosts(state: Snapshot, { hosts, whole }: DownHosts): Snapshot {
  const booted = whole.before.snapshot;
  const added = hosts.flatMap((id) => booted.hosts.get(id) ?? []);
  const cables = booted.segments.map(({ id, ports }) => ({
    id,
    ports: ports.filter(({ host }) => hosts.includes(host)),
  }));
  const segments = state.segments.map(({ id, ports }) => ({
    id,
    ports: [...ports, ...(cables.find((segment) => segment.id === id)?.ports ?? [])],
  }));
  return mapHosts(
    {
      hosts: new Map([...state.hosts, ...added.map((host) => [host.id, host] as const)]),
      segments: [...segments, ...cables.filter(({ id }) => !segments.some((known) => known.id === id))],
    },
    writeOut,
  );
}

/** The voters of each cluster, including those that are down. */
export function listWholeVoters({ whole: { before } }: DownHosts): readonly Voters[] {
  return planIntent(changeBetween(before, before)).clusters.map((cluster) =>
    votersOf(cluster, before.snapshot),
  );
}

/** The servers that a cluster depends on. */
export function votersOf(cluster: Cluster, state: Snapshot): Voters {
  const members = findEtcdMembers(cluster, state);
  const hasEtcd = members.length > 0;
  return {
    cluster: cluster.name,
    members: hasEtcd ? members : cluster.servers.map(({ host }) => host),
    hasEtcd,
  };
}
