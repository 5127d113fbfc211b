import { type Host, type HostId, isSameValue, type Link, linksBelow, type Operation } from "#model/index.js";
import { contains, type Ip } from "#model/ip/index.js";
import { hostsOfQuorum, movesOfQuorum, type Quorum, type QuorumLink } from "#model/quorum/index.js";
import type { HostStage, Precedence } from "../phases/constraints.js";
import type { HostChange } from "../phases/plan.js";
import { wiringPartOf } from "../wiring/wiring-hosts.js";
import { allBefore } from "./renumbering-batches.js";

/** The interfaces that carry a link on a host: the one with its address, and all below. If the address is not known, any may. */
export function carriersOf(host: Host, { ends }: QuorumLink): readonly Link[] {
  const end = ends.find((each) => each.host === host.id);
  if (end === undefined) return [];
  const tops = host.links.filter(({ name }) =>
    host.addresses.some(({ ip, link }) => ip === end.ip && link === name),
  );
  // A routed mesh has its addresses on an interface without a cable.
  if (tops.every(({ type }) => type.kind === "loopback" || type.kind === "dummy")) return host.links;
  return tops.flatMap((top) => [top, ...linksBelow(host.links, top)]);
}

/** Whether a change alters a link's address, its interfaces, their cables, or the routes to its other ends. */
export function touchesLink(
  { host, stages }: HostChange,
  link: QuorumLink,
  hosts: ReadonlyMap<HostId, Host>,
): boolean {
  const part = wiringPartOf(host);
  if (part?.kind === "cable") return true;
  if (part !== null) {
    const plugged = hosts.get(part.host);
    return plugged !== undefined && carriersOf(plugged, link).some(({ name }) => name === part.link);
  }
  const own = link.ends.find((end) => end.host === host);
  if (own === undefined) return false;
  const [first, ...later] = stages.map((stage) => [
    carriersOf(stage, link),
    stage.addresses.filter(({ ip }) => ip === (own.ip ?? ip)),
    stage.rules,
    own.ip === null && [stage.ipv6?.addresses, stage.ipv6?.routes, stage.ipv6?.rules],
    link.ends.map(({ ip }) => (ip === null ? stage.routes : routesTo(stage, ip))),
  ]);
  return later.some((facts) => !isSameValue(facts, first));
}

function routesTo({ routes }: Host, ip: Ip): Host["routes"] {
  const covering = routes.filter(({ destination }) => contains(destination, ip));
  return covering.filter(
    ({ table, destination }) =>
      !covering.some((other) => other.table === table && other.destination.length > destination.length),
  );
}

/**
 * The stages between which a member reconfigures the interfaces under its links, or null. The model loses no packet there, but many NICs
 * reset for a new MTU or master.
 */
export function findMemberTurn(
  { host, operations, stages }: HostChange,
  quorums: readonly Quorum[],
): { readonly from: number; readonly to: number } | null {
  const [start] = stages;
  if (start === undefined) return null;
  const links = quorums.flatMap((quorum) => (hostsOfQuorum(quorum).includes(host) ? quorum.links : []));
  const carriers = links.flatMap((link) => carriersOf(start, link));
  const places = operations.flatMap((each, index) =>
    carriers.some((link) => mayReset(each, link)) ? index : [],
  );
  const [from] = places;
  if (from === undefined) return null;
  // Addresses and routes may have to wait for the other members, so a turn ends before them.
  const end = operations.findIndex(({ kind }, index) => index > from && /^(?:address|route)-/.test(kind));
  return { from, to: (places.findLast((index) => end < 0 || index < end) ?? from) + 1 };
}

/** Members lower an MTU together, because their open connections stall until both ends have it. */
function mayReset(operation: Operation, { name, mtu }: Link): boolean {
  if (operation.kind === "link-mtu") return operation.link === name && operation.mtu > mtu;
  const { kind } = operation;
  return (kind === "link-set" || kind === "link-master" || kind === "link-mac") && operation.link === name;
}

/** All members get their new addresses before any gives up an old one, so that the links can move in between. */
export function orderQuorumMoves(
  changes: readonly HostChange[],
  quorums: readonly Quorum[],
): readonly Precedence[] {
  const byHost = new Map<HostId | null, HostChange>(changes.map((change) => [change.host, change]));
  const findLastFlip = (host: HostId | null, ip: Ip | null, isHeld: boolean): readonly HostStage[] => {
    const held = byHost.get(host)?.stages.map((stage) => isUsable(stage, ip)) ?? [];
    const isFlipped = host !== null && held[0] === !isHeld && held.at(-1) === isHeld;
    return isFlipped ? [{ host, stage: held.lastIndexOf(!isHeld) + 1 }] : [];
  };
  return quorums.flatMap((quorum) => {
    const added = (quorum.target ?? []).flatMap(({ ends }) =>
      ends.flatMap(({ host, ip }) => findLastFlip(host, ip, true)),
    );
    const removed = movesOfQuorum(quorum).flatMap(({ host, ip }) => findLastFlip(host, ip, false));
    const isTooEarly = removed.some((old) =>
      added.some(({ host, stage }) => host === old.host && stage >= old.stage),
    );
    return isTooEarly ? [] : allBefore(added, removed);
  });
}

function isUsable({ addresses, links }: Host, address: Ip | null): boolean {
  return addresses.some(
    ({ ip, link }) => ip === address && links.some(({ name, isUp }) => name === link && isUp),
  );
}
