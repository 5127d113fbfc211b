import { type Cluster, type Host, type HostId, isRestart, type StagedHost, viewOf } from "#model/index.js";
import { familyOf, formatIp, type Ip, isIPv6 } from "#model/ip/index.js";
import {
  allowedStages,
  type ClaimedBatches,
  findEtcdMembers,
  type HostChange,
  type Phase,
  type Staging,
} from "#plan/search/index.js";
import { compileHost, routeOutput } from "#simulate/dataplane/index.js";
import { goBack } from "./rollback.js";

/**
 * Describes an etcd member that connects to a peer from an address missing from its certificates while servers are renumbered; null if
 * there is none. etcd refuses such a peer (pkg/transport/listener_tls.go, checkCertSAN), and no packet shows it. The plan gives moving
 * members both addresses, but a member that stays and has an interface in the new subnet connects from that interface. In IPv6, any
 * additional address may become the source, and so may one that a rollback adds again.
 */
export function findRefusedPeer(claimed: ClaimedBatches): string | null {
  const isAtRisk = (host: Host): boolean => host.etcdMove !== undefined || hasIpv6Peer(host);
  if (!claimed.changes.some(({ stages }) => stages.some(isAtRisk))) return null;
  return (
    claimed.clusters.map((cluster) => findInCluster(cluster, claimed)).find((why) => why !== null) ?? null
  );
}

function hasIpv6Peer({ etcdPeer }: Host): boolean {
  return etcdPeer !== undefined && isIPv6(etcdPeer);
}

function findInCluster(
  cluster: Cluster,
  { before, changes, phases, strategy }: ClaimedBatches,
): string | null {
  const members = findEtcdMembers(cluster, before);
  const staging = {
    hosts: members.flatMap((member) => before.hosts.get(member) ?? []),
    changes: changes.filter(({ host }) => members.includes(host)),
  };
  const atFirst = listConnections(staging.hosts.map((host) => ({ id: host.id, stages: [host] })));
  // An address from which a member currently connects must already be in its certificates.
  const isCertified = ({ from, source }: Connection): boolean =>
    atFirst.some((connection) => connection.from === from && connection.source === source) ||
    cluster.etcd?.some(({ host, certified }) => host === from && certified.includes(source)) === true ||
    (staging.changes.find(({ host }) => host === from)?.stages ?? [before.hosts.get(from)]).some(
      (stage) => stage?.etcdPeer === source,
    );
  const findRefused = (states: readonly Members[]): Connection | undefined =>
    states.flatMap(listConnections).find((connection) => !isCertified(connection));
  const own = phases.filter(({ steps }) => steps.some(({ host }) => members.includes(host)));
  const passing = new Set(staging.changes.flatMap(listPassingStages));
  // A stopped member makes no connections until its phase is over.
  const running = [...own.keys(), own.length].map((phase) =>
    allowedStages(staging, own, phase).map(({ id, stages }) => ({
      id,
      stages: strategy === "live" ? lastingStages(stages, passing) : stages.slice(0, 1),
    })),
  );
  const forward = findRefused(running);
  if (forward !== undefined) return describe(forward);
  // An IPv4 rollback restores the primary address.
  if (!staging.hosts.some(hasIpv6Peer)) return null;
  const back = findRefused(own.flatMap((_, last) => listRollbackStates(staging, own.slice(0, last + 1))));
  return back === undefined
    ? null
    : `In a rollback, ${describe(back)}. Or deprecate the address in its config file first`;
}

/** The members, each with the stages that it can be in at one time. */
type Members = readonly StagedHost[];

/** Where the members rest while these phases are rolled back: after each phase, and when one of them restarts in it. */
function listRollbackStates(staging: Staging, done: readonly Phase[]): readonly Members[] {
  let members: Members = allowedStages(staging, done, done.length);
  return [...done.keys()].reverse().map((phase) => {
    members = allowedStages(staging, done, phase).map(({ id, stages: forward }, member) => {
      const back = goBack(id, forward, members[member]?.stages.at(-1));
      return { id, stages: back === null ? forward.slice(0, 1) : restingStages(back) };
    });
    return members;
  });
}

function restingStages({ operations, stages }: HostChange): readonly Host[] {
  const restarted = operations.flatMap((each, index) => (isRestart(each) ? (stages[index + 1] ?? []) : []));
  return [...restarted, ...stages.slice(-1)];
}

/** Each address of a subnet needs such a command of its own. */
const PER_ADDRESS: ReadonlySet<string> = new Set(["address-last", "address-delete", "route-delete"]);

/**
 * The stages between two such commands, in which a second address of the subnet is the source for a moment. Open connections keep their
 * source, and etcd dials again after a refusal.
 */
function listPassingStages({ operations, stages }: HostChange): readonly Host[] {
  return stages.filter((_, index) => {
    const kind = operations[index]?.kind ?? "";
    return PER_ADDRESS.has(kind) && operations[index - 1]?.kind === kind;
  });
}

/** A host rests in the first and the last stage of a phase. */
function lastingStages(stages: readonly Host[], passing: ReadonlySet<Host>): readonly Host[] {
  return stages.filter((stage, index) => index === 0 || index === stages.length - 1 || !passing.has(stage));
}

interface Connection {
  readonly from: HostId;
  readonly to: HostId;
  readonly peer: Ip;
  readonly source: Ip;
}

function listConnections(members: Members): readonly Connection[] {
  const peers = members.flatMap(({ id, stages }) =>
    [...new Set(stages.flatMap(({ etcdPeer }) => etcdPeer ?? []))].map((peer) => ({ to: id, peer })),
  );
  const dialsOf = (host: Host): readonly Connection[] =>
    peers.flatMap(({ to, peer }) => {
      const route =
        to === host.id ? null : routeOutput(compileHost(viewOf(host, familyOf(peer))), null, peer);
      return route?.kind === "out" ? [{ from: host.id, to, peer, source: route.source }] : [];
    });
  return members.flatMap(({ stages }) => stages.flatMap(dialsOf));
}

function describe({ from, to, peer, source }: Connection): string {
  const address = `\`${formatIp(source)}\``;
  return `etcd on \`${to}\` would reject \`${from}\`, which connects to \`${formatIp(peer)}\` from ${address}. That address is not in its certificates. Add ${address} to \`tls-san\` on \`${from}\` and restart it first`;
}
