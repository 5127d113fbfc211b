import { rebindingOf } from "#model/difference/index.js";
import { bareOperation, type Cluster, DISTRIBUTIONS, type HostId } from "#model/index.js";
import { formatIp } from "#model/ip/index.js";
import type { HostStage, Precedence } from "../phases/constraints.js";
import type { HostChange, Strategy } from "../phases/plan.js";
import { isWiringHost } from "../wiring/wiring.js";
import { leaderLast, leaderNotLast } from "./batch-order.js";
import {
  addressesAtEnd,
  findRenumberings,
  type Milestones,
  oldNodeAddresses,
  type Renumbering,
} from "./renumbering.js";

/**
 * The order of a renumbering, as precedences that must all hold: certificates, server by server; the new addresses on all members; the
 * servers' restart batches, one at a time; the agents' batches, a few agents at a time; the last server keeping only its new peer URL;
 * removal of the old addresses. Each rule between two groups of hosts goes through one server, so that each host needs only a few
 * precedences.
 *
 * A server has only its new peer URL before the next one restarts. A starting member sends one proposal to the leader, and serves no
 * client until it is answered. If that goes to a URL with no listener, etcd retries after 15 s (rafthttp/pipeline.go, etcdserver's
 * `publish`).
 *
 * Under `rolling-stop` a member may be unable to have both addresses, so after the certificates each does all remaining steps in its
 * own batch.
 */
export function orderRenumbering(
  { distribution, servers, agents, agentsAtOnce, others }: Renumbering,
  { strategy, changes }: { readonly strategy: Strategy; readonly changes: ReadonlyMap<HostId, HostChange> },
): readonly Precedence[] {
  const members = [...servers, ...agents];
  const certified = at(leaderLast(servers, leads), ({ certified }) => certified);
  const certificates = [
    ...inSequence(
      certified,
      strategy === "live" ? certified : certified.map(({ host }) => ({ host, stage: 1 })),
    ),
    ...allBefore(certified.slice(-1), at(members, firstAfterCertificates)),
  ];
  if (strategy !== "live") {
    const wiring = [...changes.keys()].filter(isWiringHost).map((host) => ({ host, stage: 1 }));
    return [...certificates, ...allBefore(certified.slice(-1), wiring)];
  }
  const order = certified.length === 0 ? leaderLast : leaderNotLast;
  const turning = order(servers.filter(hasBatch), leads);
  const following = agents.filter(hasBatch);
  const [begun, restarted] = [at(turning, ({ begun }) => begun), at(turning, ({ restarted }) => restarted)];
  // With kubeadm, that step also points the kubeconfigs at the new addresses of all servers.
  const late = DISTRIBUTIONS[distribution].storesAddresses ? turning : turning.slice(-1);
  const ended = at(turning, (each) => (late.includes(each) ? null : each.closed) ?? each.restarted);
  const closed = at(late, ({ closed }) => closed);
  const agentsDone = at(following, ({ restarted }) => restarted);
  const released = at([...members, ...others], ({ released }) => released);
  const unrouted = at(members, ({ unrouted }) => unrouted);
  const prepared = at(members, (member) => lastOfPreparation(member, changes.get(member.host)));
  return [
    ...certificates,
    ...allBefore(prepared, begun.slice(0, 1)),
    ...inSequence(ended, begun),
    ...allBefore(restarted.slice(-1), [...at(agents, ({ begun }) => begun), ...closed]),
    ...inSequence(
      agentsDone,
      at(following, ({ begun }) => begun),
      agentsAtOnce,
    ),
    ...allBefore(agentsDone, closed),
    ...allBefore([...restarted, ...agentsDone].slice(-1), unrouted),
    ...(closed.length > 0
      ? allBefore(closed.slice(-1), released)
      : afterAll([...restarted.slice(-1), ...agentsDone], released)),
  ];
}

/**
 * If no server step separates the two groups, the last of the first group waits for the rest of it, and the second group waits for that
 * one.
 */
function afterAll(firsts: readonly HostStage[], seconds: readonly HostStage[]): readonly Precedence[] {
  const last = firsts.slice(-1);
  return [...allBefore(firsts.slice(0, -1), last), ...allBefore(last, seconds)];
}

function leads({ isLeader }: Milestones): boolean {
  return isLeader;
}

function hasBatch({ restarted }: Milestones): boolean {
  return restarted !== null;
}

function at(
  hosts: readonly Milestones[],
  stageOf: (host: Milestones) => number | null,
): readonly HostStage[] {
  return hosts.flatMap((each) => {
    const stage = stageOf(each);
    return stage === null ? [] : [{ host: each.host, stage }];
  });
}

/**
 * A sliding window: each host starts when the host a given number of places earlier has finished, so at most that many are active at
 * once.
 */
export function inSequence(
  ends: readonly HostStage[],
  starts: readonly HostStage[],
  atOnce = 1,
): readonly Precedence[] {
  return ends.flatMap((end, index) => allBefore([end], starts.slice(index + atOnce, index + atOnce + 1)));
}

/** All of the first group finish before any of the second starts. */
export function allBefore(
  firsts: readonly HostStage[],
  seconds: readonly HostStage[],
): readonly Precedence[] {
  return firsts.flatMap((first) => seconds.map((second) => ({ first, second })));
}

function firstAfterCertificates({ certified, operations }: Milestones): number | null {
  const next = (certified ?? 0) + 1;
  return next <= operations ? next : null;
}

/** What a member does before its restart batch, before it learns of the others' batches, and before anything is removed. */
function lastOfPreparation({ begun }: Milestones, change: HostChange | undefined): number | null {
  const early = change?.operations.slice(0, rebindingOf(change.stages)?.from) ?? [];
  const own = early.slice(0, begun === null ? undefined : begun - 1);
  const end = own
    .map(bareOperation)
    .findIndex(({ kind }) => kind === "owner-acts" || kind.endsWith("-delete"));
  return (end < 0 ? own.length : end) || null;
}

/** Explains why the members cannot keep both their old and new addresses for as long as the strategy needs; null if they can. */
export function checkBothAddresses(
  clusters: readonly Cluster[],
  strategy: Strategy,
  changes: readonly HostChange[],
): string | null {
  if (strategy === "full-stop") return null;
  const early = strategy === "live" ? findInMembers(clusters, changes, findEarlyRelease) : null;
  return early ?? checkTakenAddresses(clusters, changes);
}

/** Which member gets the old address of another, or null; etcd refuses a peer URL that another member has. */
export function checkTakenAddresses(
  clusters: readonly Cluster[],
  changes: readonly HostChange[],
): string | null {
  const known = new Map(changes.map((change) => [change.host, change]));
  return findInMembers(clusters, changes, (members) =>
    findTakenAddress(members.flatMap(({ host }) => known.get(host) ?? [])),
  );
}

function findInMembers(
  clusters: readonly Cluster[],
  changes: readonly HostChange[],
  find: (members: readonly Milestones[]) => string | null,
): string | null {
  for (const { cluster, servers, agents } of findRenumberings(changes, clusters)) {
    const why = find([...servers, ...agents]);
    if (why !== null) return `cluster \`${cluster}\`: ${why}`;
  }
  return null;
}

function findEarlyRelease(members: readonly Milestones[]): string | null {
  const early = members.find(({ released, restarted }) => released !== null && released < (restarted ?? 0));
  return early === undefined
    ? null
    : `\`${early.host}\` loses its old address before it can restart at its new one`;
}

function findTakenAddress(members: readonly HostChange[]): string | null {
  const owners = new Map(
    members.flatMap((change) => oldNodeAddresses(change).map((ip) => [ip, change.host])),
  );
  for (const { host, stages } of members) {
    const taken = addressesAtEnd({ stages }).find((ip) => owners.has(ip));
    if (taken !== undefined)
      return `\`${host}\` gets \`${formatIp(taken)}\`, which \`${owners.get(taken)}\` must keep until all nodes have restarted. Use two plans, with an unused address in between`;
  }
  return null;
}
