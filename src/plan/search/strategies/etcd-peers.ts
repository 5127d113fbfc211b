import {
  type Cluster,
  type Flow,
  type Host,
  type HostId,
  holdsIp,
  type Invariant,
  isRestart,
  ownerResults,
  type Snapshot,
} from "#model/index.js";
import { hostPrefix, type Ip } from "#model/ip/index.js";
import type { HostStage, Precedence } from "../phases/constraints.js";
import type {
  HostChange,
  PhaseAnswer,
  PhaseCounterexample,
  PhaseQuestion,
  Prove,
  Strategy,
} from "../phases/plan.js";
import { agentsAtOnce, isLeader, leaderLast } from "./batch-order.js";
import { findRenumberings } from "./renumbering.js";
import { allBefore, inSequence, orderRenumbering } from "./renumbering-batches.js";
import type { FlowRating, RateFlow } from "./requirements.js";
import { changesSettings, orderSettings } from "./settings-batches.js";

/**
 * The constraints on embedded etcd members while their peer addresses change. Peers connect to a member's old address until its own
 * update, and to the new one afterwards. So both addresses must be reachable during the update, and only one member is updated at a
 * time; etcd.io, "Runtime reconfiguration", update advertise peer URLs. A server is also down while its k3s restarts. Other nodes learn
 * where its pods are a moment later, so a gate follows each start. If k3s servers are renumbered, `orderRenumbering` adds the rest.
 */
export function planPeerBatches(
  changes: readonly HostChange[],
  clusters: readonly Cluster[],
  strategy: Strategy,
): readonly (readonly Precedence[])[] {
  const renumberings = findRenumberings(changes, clusters);
  const known = new Map(changes.map((change) => [change.host, change]));
  const ordered = renumberings.flatMap((each) => orderRenumbering(each, { strategy, changes: known }));
  const restarts = restartsOf(changes);
  const alone = restarts.flatMap(({ host, first, last, end, isAtOnce }) => [
    ...(isAtOnce && first > 1 ? [[before({ host, stage: first - 1 }, { host, stage: first })]] : []),
    ...(last < end ? [[before({ host, stage: last }, { host, stage: last + 1 })]] : []),
  ]);
  const settled = clusters.filter((cluster) => changesSettings(cluster, changes));
  const others = clusters.filter(
    (each) => !settled.includes(each) && !renumberings.some(({ cluster }) => cluster === each.name),
  );
  const restartBatches = others.flatMap((cluster) => orderRestarts(cluster, restarts, strategy));
  return [
    ...ordered.map((precedence) => [precedence]),
    ...settled.flatMap((cluster) => orderSettings(cluster, changes)).map((precedence) => [precedence]),
    ...alone,
    ...(strategy === "live" ? changes.flatMap(gateBeforeAnnouncing) : []),
    ...restartBatches,
  ];
}

/** Servers one by one, the leader last if possible; then agents a few at a time, unless stops already order them. */
function orderRestarts(
  cluster: Cluster,
  restarts: readonly Restart[],
  strategy: Strategy,
): readonly (readonly Precedence[])[] {
  const among = (members: Cluster["servers"]): readonly Restart[] => {
    const hosts = new Set(members.map(({ host }) => host));
    return restarts.filter(({ host }) => hosts.has(host));
  };
  const servers = leaderLast(among(cluster.servers), ({ isLeader }) => isLeader);
  const agents = strategy === "live" ? among(cluster.agents) : [];
  const end = ({ host, last }: Restart): HostStage => ({ host, stage: last });
  const starts = agents.map(({ host, first }) => ({ host, stage: first }));
  const atOnce = agentsAtOnce(cluster);
  return [
    ...servers.flatMap((one, index) =>
      servers.slice(index + 1).map((other) => inTurn(one, other, servers.length)),
    ),
    ...[
      ...allBefore(servers.map(end), starts.slice(0, atOnce)),
      ...inSequence(agents.map(end), starts, atOnce),
    ].map((each) => [each]),
  ];
}

/** Other nodes also learn late during a rollback, so the address that a node announces is not added in the same phase. */
function gateBeforeAnnouncing({ host, operations, stages }: HostChange): readonly (readonly Precedence[])[] {
  return operations.flatMap((operation, index) => {
    const ips = ownerResults(operation).flatMap(({ nodeIp, announced }) => nodeIp ?? announced?.ip ?? []);
    if (ips.length === 0) return [];
    const added = stages.findIndex((stage) => ips.every((ip) => holdsIp(stage, ip)));
    const prepared = operations.findLastIndex(({ kind }, at) => at < index && kind !== "address-last") + 1;
    return added > 0 ? [[before({ host, stage: added }, { host, stage: prepared + 1 })]] : [];
  });
}

/** Beyond this many members only the order of the fleet is tried. */
const MAX_FREE_ORDER = 5;

function inTurn(one: Restart, other: Restart, members: number): readonly Precedence[] {
  const next = (a: Restart, b: Restart): Precedence =>
    before({ host: a.host, stage: a.last }, { host: b.host, stage: b.first });
  return members > MAX_FREE_ORDER ? [next(one, other)] : [next(one, other), next(other, one)];
}

function before(first: Precedence["first"], second: Precedence["second"]): Precedence {
  return { first, second };
}

/** The operations (1-based) between which a member is briefly down, and the total count. */
interface Restart {
  readonly host: HostId;
  readonly first: number;
  readonly last: number;
  readonly end: number;
  readonly isLeader: boolean;
  /** Its peer address changes by one operation, `etcd-peer`. */
  readonly isAtOnce: boolean;
}

function restartsOf(changes: readonly HostChange[]): readonly Restart[] {
  return changes.flatMap((change) => {
    const { host, operations } = change;
    const stages = operations.flatMap((operation, index) => (isRestart(operation) ? [index + 1] : []));
    const [first] = stages;
    if (first === undefined) return [];
    const isAtOnce = operations.some(({ kind }) => kind === "etcd-peer");
    return [
      {
        host,
        first,
        last: stages.at(-1) ?? first,
        end: operations.length,
        isAtOnce,
        isLeader: isLeader(change),
      },
    ];
  });
}

/**
 * At the end, every member must reach every other at its new peer address. Otherwise the loss of a currently unused address would go
 * unnoticed.
 */
export function peerInvariants(
  clusters: readonly Cluster[],
  { before: old, after }: { readonly before: Snapshot; readonly after: Snapshot },
): readonly Invariant[] {
  return clusters.flatMap(({ name, servers, source }) =>
    servers.flatMap(({ host: member }) => {
      const peer = after.hosts.get(member)?.etcdPeer;
      if (peer === undefined || peer === old.hosts.get(member)?.etcdPeer) return [];
      const others = servers.filter(({ host }) => host !== member);
      return others.map(
        ({ host }): Invariant => ({
          from: { kind: "host", host },
          to: { kind: "prefix", prefix: hostPrefix(peer) },
          expect: "delivered",
          allowsGap: true,
          why: `the etcd members of cluster \`${name}\` connect to \`${member}\` at this address`,
          source,
        }),
      );
    }),
  );
}

interface Peering {
  readonly clusters: readonly Cluster[];
  readonly strategy: Strategy;
  readonly rate: RateFlow;
}

/** The same proof, also requiring that members reach each other at every peer address used in any stage of the phase. */
export function withPeers<P, W extends PhaseCounterexample & { readonly flow: Flow }>(
  prove: Prove<P, W>,
  { clusters, strategy, rate }: Peering,
): Prove<P, W> {
  if (strategy === "full-stop") return prove;
  return (question) => {
    const contacted = indexPeers(question);
    if (contacted.size === 0) return prove(question);
    // Under `rolling-stop` the changing member is stopped, and no peer connects to it.
    const runs = (host: HostId): boolean => strategy !== "rolling-stop" || !question.moving.has(host);
    const isPeered = ({ from, to }: Flow): boolean => {
      const member = contacted.get(to);
      return member !== undefined && areTogether(clusters, from, member) && runs(from) && runs(member);
    };
    const demandOf: typeof question.demandOf = (flow) => {
      const requirement = question.demandOf(flow);
      if (requirement !== "free" || flow.follows !== undefined || !isPeered(flow)) return requirement;
      return hasWorked(rate(flow)) ? "delivered" : requirement;
    };
    return tieToPeer(prove({ ...question, demandOf }), question, contacted);
  };
}

function hasWorked({ worksBefore, worksAfter }: FlowRating): boolean {
  return worksBefore || worksAfter;
}

/** Maps each peer address in any stage of the phase to its member, for members whose peer address the whole change alters. */
function indexPeers({ hosts, whole }: PhaseQuestion): ReadonlyMap<Ip, HostId> {
  const peersOf = (stages: readonly Host[]): ReadonlySet<Ip> =>
    new Set(stages.map(({ etcdPeer }) => etcdPeer).filter((peer) => peer !== undefined));
  const moving = new Set(whole.flatMap(({ id, stages }) => (peersOf(stages).size > 1 ? [id] : [])));
  return new Map(
    hosts
      .filter(({ id }) => moving.has(id))
      .flatMap(({ id, stages }) => [...peersOf(stages)].map((peer) => [peer, id] as const)),
  );
}

function areTogether(clusters: readonly Cluster[], one: HostId, other: HostId): boolean {
  const has = ({ servers }: Cluster, id: HostId): boolean => servers.some(({ host }) => host === id);
  return one !== other && clusters.some((cluster) => has(cluster, one) && has(cluster, other));
}

/**
 * A failing flow to a peer address matters only while peers connect to that address. The update changes no packet's path, so the walk
 * cannot distinguish the stages around it; the counterexample names the one in which the address is in use.
 */
function tieToPeer<P, W extends PhaseCounterexample & { readonly flow: Flow }>(
  answer: PhaseAnswer<P, W>,
  { hosts }: PhaseQuestion,
  contacted: ReadonlyMap<Ip, HostId>,
): PhaseAnswer<P, W> {
  if (answer.kind !== "hazard" || answer.witness.flow.follows !== undefined) return answer;
  const { witness } = answer;
  const member = contacted.get(witness.flow.to);
  const stages = hosts.find(({ id }) => id === member)?.stages ?? [];
  const isContacted = (index: number): boolean => stages[index]?.etcdPeer === witness.flow.to;
  const named = witness.stages.find(({ host }) => host === member);
  if (member === undefined || (named !== undefined && isContacted(named.stage))) return answer;
  if (named === undefined && stages.every((_, index) => isContacted(index)))
    return { kind: "hazard", witness: { ...witness, conditions: [...witness.conditions, member] } };
  const near = stages.findIndex((_, index) => isContacted(index));
  const others = witness.stages.filter(({ host }) => host !== member);
  return { kind: "hazard", witness: { ...witness, stages: [...others, { host: member, stage: near }] } };
}
