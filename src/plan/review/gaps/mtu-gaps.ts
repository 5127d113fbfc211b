import {
  cached,
  DEFAULT_MTU,
  findNodeLink,
  findPodMtu,
  fixedAddresses,
  type Host,
  type HostId,
  type Link,
  leasesOf,
  linkOf,
  linksBelow,
  plannedPodMtu,
  type Segment,
  type Snapshot,
  type StagedHost,
} from "#model/index.js";
import { contains, type Family, familyOf, type Ip, prefix } from "#model/ip/index.js";
import { findNodes, isClusterLink } from "#model/nodes/index.js";
import type { FoundGap } from "#plan/file/index.js";
import { stagedIn, stageHosts } from "#plan/planner/index.js";
import {
  buildChooser,
  buildWorld,
  startWalk,
  TAG_BYTES,
  type World,
  walkFlow,
} from "#simulate/dataplane/index.js";
import { gap } from "./messages.js";
import { listEnds, listMoves, type PhaseMove, reverseMoves } from "./moves.js";
import type { PlannedSteps } from "./planned-steps.js";

/** TCP agrees on a segment size once, so open connections hang when the receiver no longer takes that size: in a phase, or in the rollback of a raise. */
export function findMtuGaps(steps: PlannedSteps): readonly FoundGap[] {
  const phases = listMoves(steps);
  const after = { ...steps.before, hosts: listEnds(steps) };
  const forward = findHangs(steps.before, phases);
  const back = findHangs(after, reverseMoves(phases)).flat();
  const isLasting = forward.flat().length === 0 ? () => false : buildLastingTest(after);
  return [
    ...forward.flatMap((hangs, index) => {
      if (hangs.length === 0) return [];
      return (hangs.some(isLasting) ? gap.mtuShrinks : gap.mtuShrinksInTurn)(hostsOf(hangs), index + 1);
    }),
    ...(back.length === 0 ? [] : [gap.mtuRolledBack(hostsOf(back))]),
  ];
}

/** The proof of a `live` plan covers what the fleet's hosts send to running pods. It does not cover other senders, nor nodes that are stopped. */
export function findPodMtuGaps(steps: PlannedSteps): readonly FoundGap[] {
  const { before, clusters, strategy } = steps;
  const nodes = findNodes(before.hosts, clusters);
  const hasUnlisted = buildUnlistedTest(before);
  const isHit = (move: PhaseMove): boolean => {
    const node = nodes.get(move.host)?.host;
    if (node === undefined || !shrinks(move)) return false;
    const [old = 0, next = old] = [move.first, move.last].map((stage) => findNodeLink(stage)?.mtu);
    return (
      next < old &&
      next + TAG_BYTES < (plannedPodMtu(move.last) ?? findPodMtu(node) ?? 0) &&
      (strategy !== "live" || hasUnlisted(move))
    );
  };
  return listMoves(steps).flatMap((moves, index) => {
    const hit = moves.filter(isHit);
    return hit.length === 0 ? [] : gap.podsKeepMtu(hostsOf(hit), index + 1);
  });
}

/** Hanging connections to a host. `shrunk` is null if their other end is not in the fleet. */
interface Hang {
  readonly host: HostId;
  readonly shrunk: Shrunk | null;
}

/** By phase. A bridge or VLAN may shrink in an earlier phase than the NIC below it, and only the NIC drops frames. */
function findHangs(start: Snapshot, phases: readonly (readonly PhaseMove[])[]): readonly (readonly Hang[])[] {
  if (!phases.some((moves) => moves.some(shrinks))) return [];
  const state = new Map(start.hosts);
  const agreed = new Map<HostId, Map<Ip, number>>();
  const hasUnlisted = buildUnlistedTest(start);
  return phases.map((moves) => {
    for (const { host, stages, last } of moves) {
      noteMtus(
        cached(agreed, host, () => new Map()),
        stages,
      );
      state.set(host, last);
    }
    if (!moves.some(shrinks)) return [];
    const firsts = new Map(moves.map(({ host, first }) => [host, first]));
    const staged = [...state].map(([id, last]) => ({ id, stages: [firsts.get(id) ?? [], last].flat() }));
    const hanging = [...agreed]
      .flatMap(([id, mtus]) => listShrunk(state.get(id), mtus))
      .filter(buildDropTest(staged, start.segments));
    for (const { host, ip, mtu } of hanging) agreed.get(host)?.set(ip, mtu);
    return [
      ...hanging.map((shrunk) => ({ host: shrunk.host, shrunk })),
      ...moves.filter(hasUnlisted).map(({ host }) => ({ host, shrunk: null })),
    ];
  });
}

/** Whether a link of the host's own gets a smaller MTU, or an address moves to such a link. */
function shrinks({ first, last }: PhaseMove): boolean {
  if (first.links === last.links && first.addresses === last.addresses && first.ipv6 === last.ipv6)
    return false;
  const old = new Map(listMtus(first));
  return (
    last.links.some((link) => !isClusterLink(link) && link.mtu < (linkOf(first, link.name)?.mtu ?? 0)) ||
    listMtus(last).some(([ip, mtu]) => mtu < (old.get(ip) ?? 0))
  );
}

function noteMtus(agreed: Map<Ip, number>, stages: readonly Host[]): void {
  for (const [ip, mtu] of stages.flatMap(listMtus)) agreed.set(ip, Math.max(mtu, agreed.get(ip) ?? 0));
}

function listShrunk(host: Host | undefined, agreed: ReadonlyMap<Ip, number>): readonly Shrunk[] {
  if (host === undefined) return [];
  return listMtus(host).flatMap(([ip, mtu]) => {
    const agreedMtu = agreed.get(ip) ?? 0;
    return mtu < agreedMtu ? { host: host.id, ip, agreedMtu, mtu } : [];
  });
}

function listMtus(host: Host): readonly (readonly [Ip, number])[] {
  return fixedAddresses(host).flatMap(({ ip, link: name }) => {
    const link = linkOf(host, name);
    return link === null || isClusterLink(link) ? [] : [[ip, link.mtu] as const];
  });
}

function buildLastingTest(after: Snapshot): (hang: Hang) => boolean {
  const drops = buildDropTest(stageHosts(after, []), after.segments);
  return ({ shrunk }) => shrunk === null || drops(shrunk);
}

function hostsOf(list: readonly { readonly host: HostId }[]): readonly HostId[] {
  return [...new Set(list.map(({ host }) => host))];
}

/** An address whose interface has a smaller MTU than its open connections negotiated. */
interface Shrunk {
  readonly host: HostId;
  readonly ip: Ip;
  readonly agreedMtu: number;
  readonly mtu: number;
}

/**
 * Whether, in any combination of these stages, a host sends segments on an open connection that are silently dropped on the path to
 * such an address. A sender adapts to its own interface and to `fragmentation needed`, but learns nothing about the receiver's MTU
 * after the handshake.
 */
function buildDropTest(
  hosts: readonly StagedHost[],
  segments: readonly Segment[],
): (shrunk: Shrunk) => boolean {
  const worlds = new Map<Family, World>();
  const widest = hosts.map(({ stages }) =>
    stages
      .flatMap(({ links }) => links)
      .reduce((most, { type, mtu }) => (type.kind === "loopback" ? most : Math.max(most, mtu)), 0),
  );
  const dropsFrom = (host: number, { ip, agreedMtu }: Shrunk): boolean => {
    const key = { host, to: ip, size: "full", keptMtus: { from: null, to: agreedMtu } } as const;
    const world = cached(worlds, familyOf(ip), (family) => buildWorld(stagedIn(hosts, family), segments));
    const chooser = buildChooser();
    do {
      // A size is tried only if the small packet arrived.
      const { verdict, bytes } = walkFlow(startWalk(world, chooser, false), key);
      if (bytes !== undefined && verdict === "lost") return true;
    } while (chooser.advance());
    return false;
  };
  return (shrunk) =>
    hosts.some(
      ({ id }, host) =>
        id !== shrunk.host && (widest[host] ?? 0) > shrunk.mtu + TAG_BYTES && dropsFrom(host, shrunk),
    );
}

/**
 * Whether a move shrinks a NIC below what hosts outside the fleet may send it. If the fleet has no other host on its networks, its peers are
 * taken to have its old MTU. A gateway that is not in the fleet is taken to have 1500.
 */
function buildUnlistedTest({ hosts }: Snapshot): (move: PhaseMove) => boolean {
  const owners = new Map<Ip, HostId>();
  for (const { id, addresses, ipv6 } of hosts.values())
    for (const { ip } of [...addresses, ...(ipv6?.addresses ?? [])]) owners.set(ip, id);
  return ({ first, last }) =>
    first.links.some((nic) => {
      const mtu = (linkOf(last, nic.name)?.mtu ?? nic.mtu) + TAG_BYTES;
      if (nic.type.kind !== "ethernet" || isClusterLink(nic) || !nic.isUp || mtu >= nic.mtu) return false;
      return mtu < unlistedMtu(first, nic, owners);
    });
}

/** The largest MTU of any unlisted peer behind a NIC; 0 if there is no sign of one. */
function unlistedMtu(host: Host, nic: Link, owners: ReadonlyMap<Ip, HostId>): number {
  const above = host.links.filter((link) => link === nic || linksBelow(host.links, link).includes(nic));
  const isAbove = ({ link }: { readonly link: string | null }): boolean =>
    above.some(({ name }) => name === link);
  const networks = fixedAddresses(host)
    .filter(isAbove)
    .map(({ ip, length }) => prefix(ip, length));
  const isUsed = networks.length > 0 || above.length > 1 || leasesOf(host).some(isAbove);
  if (!isUsed) return 0;
  if (!hasOtherOwner(owners, host.id, (ip) => networks.some((network) => contains(network, ip))))
    return nic.mtu;
  return [...host.routes, ...(host.ipv6?.routes ?? [])].some(
    (route) => isAbove(route) && route.gateway !== null && !owners.has(route.gateway),
  )
    ? DEFAULT_MTU
    : 0;
}

function hasOtherOwner(
  owners: ReadonlyMap<Ip, HostId>,
  host: HostId,
  isDesired: (ip: Ip) => boolean,
): boolean {
  for (const [ip, owner] of owners) if (owner !== host && isDesired(ip)) return true;
  return false;
}
