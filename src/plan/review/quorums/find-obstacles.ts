import { findDifference, withCutover } from "#model/difference/index.js";
import { type Host, holdsIp, linkOf, type Snapshot } from "#model/index.js";
import type { Ip } from "#model/ip/index.js";
import { movesOfQuorum, type Quorum, type QuorumLink, type QuorumMove } from "#model/quorum/index.js";
import { isNic, listExits, walkStack } from "#model/stack/index.js";
import { findRemovedEnds, type QuorumWork } from "./exposure.js";
import { refusal } from "./messages.js";

type Ends = Pick<QuorumWork, "before" | "after">;

/** Why corosync or Ceph rules out every plan between two states, or null. That takes no search. */
export function findQuorumObstacle(quorums: readonly Quorum[], ends: Ends): string | null {
  const reasons = quorums.flatMap((quorum) => {
    const alone = findRemovedEnds(quorum, ends).find((move) => leavesVlanAlone(quorum, move, ends));
    return findObstacle(quorum, ends) ?? (alone === undefined ? [] : refusal.otherVlan(quorum, alone));
  });
  return reasons[0] ?? null;
}

/** The reason why no order was found, if a member gets its new address and loses the old one in the same cutover; otherwise null. */
export function explainQuorumGap(quorums: readonly Quorum[], ends: Ends): string | null {
  for (const quorum of quorums) {
    const move = findRemovedEnds(quorum, ends).find((each) => isInOneBatch(each, ends));
    if (move !== undefined) return refusal.neverBoth(quorum, move);
  }
  return null;
}

/** What is wrong with the addresses that a cluster is to move to, or null. */
export function findObstacle(quorum: Quorum, { before, after }: Ends): string | null {
  const { links, target } = quorum;
  const lost = links
    .flatMap(({ ends }) => ends)
    .find((end) => holdsIpv6(before, end) && !holdsIpv6(after, end));
  if (lost !== undefined) return refusal.losesIpv6(quorum, lost);
  if (target === undefined) return null;
  const stranded = movesOfQuorum(quorum).find(
    ({ link, to }) => to === null && target.some(({ id }) => id === link),
  );
  if (stranded !== undefined) return refusal.stranded(quorum, stranded);
  const empty = target.find(({ id, ends }) => ends.length === 0 && links.every((link) => link.id !== id));
  if (empty !== undefined) return refusal.emptyNetwork(empty.id);
  return quorum.hasFixedLink ? refusal.fixedLink : null;
}

function holdsIpv6({ hosts }: Snapshot, { host, ipv6 }: QuorumLink["ends"][number]): boolean {
  return host !== null && hosts.get(host)?.ipv6?.addresses.some(({ ip }) => ip === ipv6) === true;
}

/**
 * One interface cannot be in two VLANs, and a member that stays in the old one does not follow it. With a second interface, temporary
 * routes may bridge the gap, which only the search can tell.
 */
function leavesVlanAlone(quorum: Quorum, move: QuorumMove, ends: Ends): boolean {
  const [start, target] = hostsOf(move, ends);
  const [link, heir] = [linkWith(start, move.ip), linkWith(target, move.to)];
  if (start === undefined || target === undefined || link === undefined || link !== heir) return false;
  if (start.addresses.some((own) => own.link !== link && listExits(start, own.link).length > 0)) return false;
  const [old = [], next = []] = [start, target].map((host) =>
    walkStack(host, linkOf(host, link), () => true).flatMap((hop) => (isNic(hop.link) ? [hop.tag] : [])),
  );
  const moves = movesOfQuorum(quorum).filter((each) => each.link === move.link);
  const members = quorum.links.find(({ id }) => id === move.link)?.ends ?? [];
  return members.length > moves.length && !old.some((tag) => next.includes(tag)) && isInOneBatch(move, ends);
}

function isInOneBatch(move: QuorumMove, ends: Ends): boolean {
  const [start, target] = hostsOf(move, ends);
  const { ip, to } = move;
  if (!start || !target || ip === null || to === null || !holdsIp(target, to)) return false;
  const way = findDifference(start, target);
  if (way.kind !== "found") return false;
  const { stages } = withCutover(way);
  return (
    stages.some(({ isInCutover }) => isInCutover) &&
    stages.every((stage) => stage.isInCutover || !holdsIp(stage, ip) || !holdsIp(stage, to))
  );
}

function hostsOf({ host }: QuorumMove, { before, after }: Ends): readonly (Host | undefined)[] {
  return host === null ? [] : [before.hosts.get(host), after.hosts.get(host)];
}

function linkWith(host: Host | undefined, ip: Ip | null): Host["links"][number]["name"] | undefined {
  return host?.addresses.find((address) => address.ip === ip)?.link;
}
