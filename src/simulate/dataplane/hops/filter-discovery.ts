import { formatIp, IPV6, type Ip } from "#model/ip/index.js";
import type { Domain } from "../layer2/layer2.js";
import type { Leg } from "../layer2/leg.js";
import { findPasses } from "../netfilter/crossing.js";
import { buildDiscovery, type DiscoveryWay, passDiscovery } from "../netfilter/discovery.js";
import { answerSolicitation, solicitationSource } from "../routing/ipv6-neighbours.js";
import { linkLocalOn, selectIpv6Source } from "../routing/ipv6-source.js";
import { matches } from "../routing/source-address.js";
import { HOP_RULE } from "../routing/stop.js";
import type { Packet } from "../walk/packet.js";
import { note, stateOf, type Walk } from "../walk/walk.js";
import { type Pod, podPasses } from "./pods.js";

/** One link asks its domain where `target` is. */
export interface NeighbourQuestion {
  readonly domain: Domain;
  readonly own: Leg;
  readonly sender: Ip;
  readonly target: Ip;
}

/** Whether rules let a solicitation reach a leg, or its advertisement come back. ARP always passes, and so do unread firewalls. */
export function passesRules(
  walk: Walk,
  { domain, own, sender, target }: NeighbourQuestion,
  leg: Leg,
  way: "there" | "back",
): boolean {
  if (!walk.world.hasRules || walk.world.family !== IPV6) return true;
  const endOf = ({ host, link: name }: Leg): DiscoveryWay["from"] => {
    const link = stateOf(walk, host).linkByName.get(name);
    return link === undefined ? null : { host, link };
  };
  const [solicitation, advertisement] = buildDiscovery(
    sender,
    target,
    answererAt(walk, endOf(leg), sender, target),
  );
  const [packet, from, to] = way === "there" ? [solicitation, own, leg] : [advertisement, leg, own];
  return passDiscovery(walk, packet, {
    from: endOf(from),
    passes: findPasses(walk, domain.portsBetween(from, to)),
    to: endOf(to),
  });
}

/** A host answers for an anycast or proxied address from one of its own; net/ipv6/ndisc.c, ndisc_send_na. */
function answererAt(walk: Walk, end: DiscoveryWay["to"], sender: Ip, target: Ip): Ip {
  if (end === null || end.link.addresses.some(({ ip }) => ip === target)) return target;
  return selectIpv6Source(stateOf(walk, end.host), end.link, sender);
}

/** Whether a pod or its node (null) finds the other, or another pod, for a waiting packet. */
export function findsPodNeighbour(
  walk: Walk,
  host: number,
  [from, to]: readonly [Pod | null, Pod | null],
  { source, destination }: Packet,
): boolean {
  const link = (from ?? to)?.link;
  if (link === undefined || walk.world.family !== IPV6) return true;
  const sender = from?.address ?? solicitationSource(link, source);
  const gateway = link.addresses.find((address) => matches(address, sender));
  const isOnLink = to !== null || (gateway !== undefined && matches(gateway, destination));
  if (to === null && isOnLink && answerSolicitation(stateOf(walk, host), link, destination) === "silent") {
    const why = `no neighbour advertisement for \`${formatIp(destination)}\` (requested by a pod)`;
    note(walk, host, { link: link.name, decision: "drop", rule: HOP_RULE.noNeighbour, why });
    return false;
  }
  const target = isOnLink ? destination : (gateway?.ip ?? linkLocalOn(link));
  return !walk.world.hasRules || exchange(walk, { host, link }, [from, to], { sender, target });
}

/** Both ends remember each other for the rest of the flow. */
function exchange(
  walk: Walk,
  node: NonNullable<DiscoveryWay["to"]>,
  [from, to]: readonly [Pod | null, Pod | null],
  { sender, target }: Pick<NeighbourQuestion, "sender" | "target">,
): boolean {
  const entryOf = (holder: Pod | null, ip: Ip): string => `${node.host} ${holder?.address} ${ip}`;
  if (walk.podNeighbours.includes(entryOf(from, target))) return true;
  const wayOf = (one: Pod | null, other: Pod | null): DiscoveryWay => ({
    from: one === null ? node : null,
    passes: podPasses(node.host, one, other),
    to: other === null ? node : null,
  });
  const there = wayOf(from, to);
  const [solicitation, advertisement] = buildDiscovery(
    sender,
    target,
    answererAt(walk, there.to, sender, target),
  );
  if (!passDiscovery(walk, solicitation, there) || !passDiscovery(walk, advertisement, wayOf(to, from)))
    return false;
  walk.podNeighbours.push(entryOf(from, target), entryOf(to, sender));
  return true;
}
