import { linkOf } from "#model/index.js";
import { BROADCAST_MAC, formatIp, type Mac } from "#model/ip/index.js";
import { sendToAliases } from "../cables/bond-choices.js";
import { type CabledLink, type Cabling, isScreened } from "../cables/cabling.js";
import { type FrameEnd, type FrameFate, NO_END, OPAQUE } from "../cables/fate.js";
import { followCables } from "../cables/follow-cables.js";
import type { Domain } from "../layer2/layer2.js";
import type { Leg } from "../layer2/leg.js";
import { arpSender } from "../routing/arp-answer.js";
import { HOP_RULE } from "../routing/stop.js";
import { cachedMac, domainOf, learn, note, stateOf, type Walk } from "../walk/walk.js";
import type { Egress } from "./egress.js";
import { exceededMtu, isTooLong } from "./mtu.js";
import { answerIfKnown, candidates, describeAnswer, noteCached, ownLeg } from "./resolve-neighbour.js";
import type { Carried } from "./tunnel.js";
import { portsOnWay } from "./unread-filters.js";

interface Sender extends Egress {
  readonly cabling: Cabling;
  readonly at: CabledLink;
  readonly domain: Domain;
  readonly own: Leg;
}

const LOST: Carried = { kind: "lost" };
const UNKNOWN: Carried = { kind: "unknown", why: "the frame cannot be followed cable by cable" };

/** Brings an IPv4 packet to the next hop by following its frame, and those of ARP, on every cable. Each possible end is a choice. */
export function carryOnCables(walk: Walk, egress: Egress, cabling: Cabling): Carried {
  const { host, link, nextHop } = egress;
  const domain = domainOf(walk, host, link.name);
  const own = domain && ownLeg(domain, host, link);
  if (!domain || !own || domain.unknown !== null || link.link.isNoArp) return UNKNOWN;
  const at = { index: host, host: stateOf(walk, host).host, link: link.link };
  const sender = { ...egress, cabling, at, domain, own };
  const mac = cachedMac(walk, host, link, nextHop);
  // The next hop's own requests may correct the entry, or end the wait for it.
  const mayOverhear = walk.announcements.some(
    ({ ip, from, isRepeated }, number) =>
      ip === nextHop && (mac === null ? isRepeated || number >= walk.concurrentFrom : from.mac !== mac),
  );
  if (mayOverhear || mac === BROADCAST_MAC) return UNKNOWN;
  if (mac === null) return askFirst(walk, sender);
  noteCached(walk, egress, mac);
  return sendPacket(walk, sender, mac);
}

function askFirst(walk: Walk, sender: Sender): Carried {
  const { host, link, nextHop, own, domain } = sender;
  const { ip, fate, answers } = exchangeArp(walk, sender);
  if (fate.isOpaque) return UNKNOWN;
  const end = chooseEnd(walk, fate);
  const chosen = answers.find(({ leg }) => leg.host === end?.host && leg.link === end.link);
  walk.announcements.push({ domain, ip, from: own, isRepeated: chosen === undefined, withheldBy: [] });
  for (const { leg } of answers)
    if (leg === chosen?.leg || walk.chooser.choose(2) === 0)
      learn(walk, leg.host, leg.link, { ip, mac: own.mac });
  if (chosen === undefined) {
    if (!walk.world.owners.has(nextHop) && walk.world.tenants.length > 0) return UNKNOWN;
    const why = `no ARP reply for \`${formatIp(nextHop)}\` (requested by \`${formatIp(ip)}\`)`;
    note(walk, host, {
      link: link.name,
      decision: "drop",
      rule: HOP_RULE.noNeighbour,
      why,
      unanswered: formatIp(nextHop),
    });
    return LOST;
  }
  describeAnswer(walk, sender, chosen, 1);
  learn(walk, host, link.name, { ip: nextHop, mac: chosen.mac });
  return sendPacket(walk, sender, chosen.mac);
}

/** Each answering interface doubles the walks of a flow. */
const MOST_ANSWERS = 4;

/** The interfaces that may answer a request. It ends at those whose reply may get back. */
function exchangeArp(walk: Walk, { host, link, nextHop, packetSource, cabling, at, own }: Sender) {
  const ip = arpSender(stateOf(walk, host), link, nextHop, packetSource);
  const asked = new Set(candidates(walk, nextHop));
  const answers = new Map<string, Parameters<typeof describeAnswer>[2]>();
  const isOwn = (other: CabledLink): boolean => other.index === host && other.link.name === link.name;
  const answer = (other: CabledLink): FrameFate => {
    const [state, { name, mac }] = [stateOf(walk, other.index), other.link];
    const heard = state.linkByName.get(name);
    if (!asked.has(other.index) || isOwn(other) || !heard || !mac) return NO_END;
    const as = answerIfKnown(state, { link: heard, sender: ip, target: nextHop });
    if (as === "unknown" || mac === own.mac) return OPAQUE;
    if (as !== "own" && as !== "proxy") return NO_END;
    answers.set(`${other.index} ${name}`, {
      mac,
      as,
      leg: { host: other.index, link: name, mac, port: null },
    });
    const reply = { source: mac, destination: own.mac, tag: 0, arp: { ip: nextHop, mac } };
    return followCables({ cabling, take: (end) => (isOwn(end) ? arrive(other) : NO_END) }, other, reply);
  };
  const request = { source: own.mac, destination: BROADCAST_MAC, tag: 0, arp: { ip, mac: own.mac } };
  const fate = followCables({ cabling, take: answer }, at, request);
  return { ip, fate: answers.size > MOST_ANSWERS ? OPAQUE : fate, answers: [...answers.values()] };
}

function sendPacket(walk: Walk, sender: Sender, mac: Mac): Carried {
  const { cabling, at, own } = sender;
  const isNarrow = ({ index, link }: CabledLink): boolean =>
    exceededMtu(walk, { host: index, link: link.name }) !== null;
  const take = (end: CabledLink): FrameFate =>
    end.link.mtu < (walk.measured === null ? walk.packetBytes : 1) ? OPAQUE : arrive(end);
  const fate = sendToAliases(cabling, mac, sender.nextHop, (destination) =>
    followCables({ cabling, take, isNarrow, taught: walk.taught }, at, {
      source: own.mac,
      destination,
      tag: 0,
    }),
  );
  if (fate.isOpaque) return UNKNOWN;
  const end = chooseEnd(walk, fate);
  if (end !== undefined)
    return meetsSameFirewalls(walk, sender, end)
      ? { kind: "arrived", host: end.host, link: end.link }
      : UNKNOWN;
  if (fate.narrow && isTooLong(walk, fate.narrow.host, fate.narrow.link)) return LOST;
  const why = `the frame reaches no interface with ${mac}`;
  note(walk, own.host, { link: own.link, decision: "drop", rule: "no such MAC", why });
  return LOST;
}

function arrive({ index, link }: CabledLink): FrameFate {
  return { ends: [{ host: index, link: link.name, screens: [], taught: [] }], isSure: true, isOpaque: false };
}

/** undefined if the frame is lost. */
function chooseEnd(walk: Walk, { ends, isSure, blame, narrow }: FrameFate): FrameEnd | undefined {
  const end = ends[walk.chooser.choose(ends.length + Number(!isSure))];
  walk.taught = [...walk.taught, ...(end?.taught ?? [])];
  if (end !== undefined || blame === undefined) return end;
  const advice = narrow
    ? `raise the MTU of \`${narrow.link}\` on \`${walk.world.hosts[narrow.host]?.id}\``
    : "compare the VLANs, isolation and grouping of the switch ports behind them";
  walk.bondDoubt = `the flow is unreliable, because ${blame}: ${advice}`;
  return undefined;
}

/** The firewalls of bridges are asked about the domain's path only. */
function meetsSameFirewalls(walk: Walk, sender: Sender, end: FrameEnd): boolean {
  const screens = portsOnWay(walk, sender, end).flatMap((port) => {
    const { host } = stateOf(walk, port.host);
    return isScreened(host, linkOf(host, port.link)) ? `${port.host} ${port.link}` : [];
  });
  return screens.join() === end.screens.join();
}
