import { err, isDevice, ok, type Result, type Snapshot } from "#model/index.js";
import { hostsOfQuorum, type Quorum, type QuorumLink } from "#model/quorum/index.js";
import type { Caveat } from "#plan/file/index.js";
import { isLost } from "#plan/planner/index.js";
import { findMemberTurn } from "#plan/search/index.js";
import { renderQuorumSteps } from "#plan/steps/index.js";
import { buildSnapshotWorld, evaluateFlow } from "#simulate/dataplane/index.js";
import { holdsEnd } from "./aim-quorum.js";
import { findRemovedEnds, findSpareRings, findTouchedLinks, type QuorumWork } from "./exposure.js";
import { findObstacle } from "./find-obstacles.js";
import { caveat, refusal } from "./messages.js";

interface PhasedWork extends QuorumWork {
  /** The network at the start of each proved phase. */
  readonly starts: readonly Snapshot[];
}

/** Decides when each cluster moves and whether HA stops, or says why the plan must be refused. */
export function reviewQuorums(
  found: readonly Quorum[],
  work: PhasedWork,
): Result<{ readonly quorums: readonly Quorum[]; readonly caveats: readonly Caveat[] }, string> {
  const quorums: Quorum[] = [];
  for (const quorum of found) {
    const moved = placeMove(quorum, work);
    const settled = moved.ok ? settleHa(moved.value, work) : moved;
    if (!settled.ok) return settled;
    quorums.push(settled.value);
  }
  return ok({ quorums, caveats: quorums.flatMap((quorum) => findCaveats(quorum, work)) });
}

/** A move that no phase depends on is left for afterwards, so that `apply` need not wait for it. */
function placeMove(quorum: Quorum, work: PhasedWork): Result<Quorum, string> {
  const { links, target } = quorum;
  const obstacle = findObstacle(quorum, work);
  if (obstacle !== null) return err(obstacle);
  if (target === undefined) return ok(quorum);
  const old = new Set(links.flatMap(({ ends }) => ends.map(({ ip }) => ip)));
  const added = target.map((link) => ({ ...link, ends: link.ends.filter(({ ip }) => !old.has(ip)) }));
  const [missed] = findUnreached(quorum, added, work.after);
  if (missed !== undefined) return err(refusal.unreached(quorum, missed));
  const [removed] = findRemovedEnds(quorum, work);
  if (removed === undefined) return ok(quorum);
  const broken = findUnreached(quorum, links, work.before).length;
  const index = work.starts.findIndex(
    (state) => findUnreached(quorum, [...links, ...added], state).length <= broken,
  );
  return index < 0 ? err(refusal.neverBoth(quorum, removed)) : ok({ ...quorum, movesIn: index + 1 });
}

/** Each member is tried from two others, which finds a split without trying all pairs. */
function findUnreached(quorum: Quorum, links: readonly QuorumLink[], state: Snapshot): QuorumLink["ends"] {
  const world = buildSnapshotWorld(state);
  return links.flatMap(({ id, ends }) => {
    const peers = [...quorum.links, ...(quorum.target ?? [])].find(
      (link) => link.id === id && id !== "qdevice",
    )?.ends;
    const senders = (peers?.flatMap(({ host }) => host ?? []) ?? hostsOfQuorum(quorum)).slice(0, 2);
    return ends.filter((end) => {
      const { host, ip: to } = end;
      if (host === null || to === null) return false;
      const isCut = senders.some((from) =>
        isLost(evaluateFlow(world, { host: world.indexOf.get(from) ?? 0, to }, false).verdicts),
      );
      return isCut || !holdsEnd(state, end);
    });
  });
}

function settleHa(quorum: Quorum, work: QuorumWork): Result<Quorum, string> {
  if (quorum.hasHa === false || findSpareRings(quorum, work).length > 0) return ok(quorum);
  const beyond = quorum.members.flatMap(({ name, host }) => {
    const state = host && work.before.hosts.get(host);
    return state && !isDevice(state) ? [] : name;
  });
  return quorum.hasHa && beyond.length > 0 ? err(refusal.haBeyond(beyond)) : ok({ ...quorum, stopsHa: true });
}

function findCaveats(quorum: Quorum, work: QuorumWork): readonly Caveat[] {
  const touched = findTouchedLinks(quorum, work);
  const unresolved = touched.flatMap(({ ends }) => ends.flatMap(({ name, ip }) => (ip === null ? name : [])));
  const away = new Set(
    [...work.guarded, ...work.changes.filter((change) => findMemberTurn(change, [quorum]))].map(
      ({ host }) => host,
    ),
  );
  const needed = quorum.members.flatMap(({ host, votes }) =>
    host !== null && away.has(host) && votes > quorum.spareVotes ? host : [],
  );
  const isExposed = touched.length > 0 && findSpareRings(quorum, work).length === 0;
  const isLeft = quorum.movesIn === undefined && renderQuorumSteps(quorum, "forward").length > 0;
  return [
    ...(quorum.stopsHa ? [caveat.stopsHa(quorum)] : []),
    ...(unresolved.length > 0 ? [caveat.unresolved(quorum, [...new Set(unresolved)])] : []),
    ...(isExposed && needed.length > 0 ? [caveat.noSpare(quorum, needed)] : []),
    ...(isLeft ? [caveat.movesLater(quorum)] : []),
    ...(quorum.movesIn === undefined ? [] : [caveat.moves(quorum)]),
  ];
}
