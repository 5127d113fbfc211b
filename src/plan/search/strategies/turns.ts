import { type CutoverSpan, cutoverOf, findCutLinks, findNicMoves } from "#model/difference/index.js";
import { groupBy, type HostId, isOfCutover, isOfEtcd, linkOf, type Snapshot } from "#model/index.js";
import { hostsOfQuorum } from "#model/quorum/index.js";
import { findRetaggedPorts } from "#model/stack/index.js";
import type { Precedence } from "../phases/constraints.js";
import type { HostChange, Phase } from "../phases/plan.js";
import { agentsAtOnce, isLeader, leaderLast } from "./batch-order.js";
import type { QuorumQuestion } from "./quorum.js";
import { findMemberTurn } from "./quorum-links.js";
import { allBefore } from "./renumbering-batches.js";

/** A change in which hosts may have to take turns. */
export interface TurnQuestion extends QuorumQuestion {
  readonly changes: readonly HostChange[];
}

/** The part of a host's change that needs a turn. */
interface Turn extends CutoverSpan {
  readonly host: HostId;
  readonly change: HostChange;
}

/** A group has at most this many times as many hosts as have passed a gate before it. */
const GROWTH = 4;

/**
 * Puts the hosts that have a gap into phases of their own. Those on which a quorum depends go first, one by one, as they do for
 * restarts. The others follow in growing groups of at most a fifth. `rolling-stop` has its own order, which suffices for nodes alone.
 */
export function orderTurns(question: TurnQuestion): readonly Precedence[] {
  const stopped = new Set(question.strategy === "rolling-stop" ? listNodes(question) : []);
  for (const member of question.quorums?.flatMap(hostsOfQuorum) ?? []) stopped.delete(member);
  const turns = listTurns(question);
  if (turns.length < 2 || turns.every(({ host }) => stopped.has(host))) return [];
  const voters = new Set(quorumsOf(question).flat());
  const alone = turns.filter(({ host }) => voters.has(host));
  const others = turns.filter(({ host }) => !voters.has(host));
  const groups = leaderLast(alone, ({ change }) => isLeader(change)).map((turn) => [turn]);
  for (let done = 0; done < others.length; done += groups.at(-1)?.length ?? 1) {
    const size = Math.min(agentsAtOnce({ agents: others }), GROWTH * (alone.length + done) || 1);
    groups.push(others.slice(done, done + size));
  }
  return groups.slice(1).flatMap((group, index) =>
    allBefore(
      (groups[index] ?? []).map(({ host, to }) => ({ host, stage: to })),
      group.map(({ host, from }) => ({ host, stage: from + 1 })),
    ),
  );
}

/** The first rule for gaps that the phases break, or null. Any order that obeys the rules passes, not only that of `orderTurns`. */
export function checkTurns(question: TurnQuestion & { readonly phases: readonly Phase[] }): string | null {
  const turns = new Map(listTurns(question).map((turn) => [turn.host, turn]));
  if (turns.size === 0) return null;
  const untrue = [...turns.values()].find(({ change }) => !isTrueCutover(change, question.before));
  if (untrue !== undefined) return `The cutover of \`${untrue.host}\` is not one batch around a gap`;
  const quorums = quorumsOf(question);
  const stoppable = question.strategy === "rolling-stop" ? question.clusters : [];
  const most = Math.max(...[{ agents: [...turns] }, ...stoppable].map(agentsAtOnce));
  for (const [index, { steps }] of question.phases.entries()) {
    const split = steps.find(({ host, toStage }) => turns.get(host)?.change.stages[toStage]?.isInCutover);
    if (split !== undefined) return `Phase ${index + 1} ends while \`${split.host}\` is cut off`;
    const away = steps.flatMap(({ host, fromStage, toStage }) => {
      const turn = turns.get(host);
      return turn !== undefined && fromStage < turn.to && turn.from < toStage ? host : [];
    });
    for (const members of quorums) {
      const [one, other] = members.filter((host) => away.includes(host));
      if (other !== undefined)
        return `Phase ${index + 1} cuts off \`${one}\` and \`${other}\`, but a quorum may need one of them`;
    }
    if (away.length > most * (1 + stoppable.length))
      return `Phase ${index + 1} cuts off ${away.length} hosts at once, but only ${most} may share a turn`;
  }
  return null;
}

function listTurns({ changes, quorums = [] }: TurnQuestion): readonly Turn[] {
  return changes.flatMap((change) => {
    const spans = [cutoverOf(change), findMemberTurn(change, quorums)].filter((span) => span !== null);
    const [from, to] = [
      Math.min(...spans.map((span) => span.from)),
      Math.max(...spans.map((span) => span.to)),
    ];
    return spans.length === 0 ? [] : { from, to, host: change.host, change };
  });
}

function listNodes({ clusters }: TurnQuestion): readonly HostId[] {
  return clusters.flatMap(({ servers, agents }) => [...servers, ...agents].map(({ host }) => host));
}

/** Sets of hosts of which only one may be cut off at a time. */
function quorumsOf({ clusters, quorums = [], before }: TurnQuestion): readonly (readonly HostId[])[] {
  const all = [
    ...clusters.map(({ servers }) => servers.map(({ host }) => host)),
    ...quorums.map(hostsOfQuorum),
  ];
  return all.map((members) => [...new Set([...members, ...findHypervisors(before, members)])]);
}

/** The hosts that may have one of these as a guest: a bridge has learnt it on a port without a cable, or joins two segments. */
function findHypervisors({ hosts, segments }: Snapshot, guests: readonly HostId[]): readonly HostId[] {
  const macs = new Set(guests.flatMap((guest) => hosts.get(guest)?.links.map(({ mac }) => mac) ?? []));
  const wired = groupBy(
    segments.flatMap(({ ports }) => ports),
    ({ host }) => host,
  );
  return [...hosts.values()].flatMap((host) => {
    const cables = (wired.get(host.id) ?? []).map(({ link }) => link);
    const isTap = (link: (typeof cables)[number]): boolean =>
      !cables.includes(link) && linkOf(host, link)?.type.kind === "ethernet";
    const bridges = cables
      .flatMap((link) => linkOf(host, link)?.master ?? [])
      .filter((master) => linkOf(host, master)?.type.kind === "bridge");
    const hasLearnt = host.fdb.some(({ mac, link }) => macs.has(mac) && isTap(link));
    return hasLearnt || new Set(bridges).size < bridges.length ? host.id : [];
  });
}

/** The proof forgives losses in a cutover, so a file must not call anything else one. */
function isTrueCutover(change: HostChange, { segments }: Snapshot): boolean {
  const span = cutoverOf(change);
  if (span === null) return true;
  const [{ operations, stages }, { from, to }] = [change, span];
  const marks = operations.slice(from, to).flatMap((each) => {
    return isOfCutover(each) || isOfEtcd(each) || each.kind === "owner-acts" ? each.kind : [];
  });
  const isBatch = /^cutover-begin cutover-end( owner-acts)?$/.test(marks.join(" "));
  const own = stages.slice(from, to + 1);
  const causes = [findCutLinks(own), findRetaggedPorts(own, segments), findNicMoves(own)];
  return from >= 0 && isBatch && causes.some(({ length }) => length > 0);
}
