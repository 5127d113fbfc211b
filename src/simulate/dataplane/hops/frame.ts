import type { Mac } from "#model/ip/index.js";
import { doubtIsolation, findIsolation } from "../layer2/isolation.js";
import type { Domain } from "../layer2/layer2.js";
import type { Leg } from "../layer2/leg.js";
import { doubtBonds, listPaths, type PortOnWay } from "../layer2/port-paths.js";
import type { SpreadFrame, SpreadLoss } from "../layer2/spread-frames.js";
import type { SwitchPlace, Wiring } from "../layer2/wiring.js";
import { HOP_RULE, type UnknownWay } from "../routing/stop.js";
import { askBonds, note, stateOf, type Walk } from "../walk/walk.js";
import { findEchoLoss } from "./echoed-broadcasts.js";
import { doubtLength } from "./mtu.js";

/** A broadcast leaves a leg: every switch and bridge of the domain now knows where its address is. */
export function sendBroadcast(walk: Walk, domain: Domain, from: Leg): void {
  const { wiring } = domain;
  if (wiring?.strays.has(from.mac) === true) {
    const home = wiring.placeOf.get(from) ?? "";
    for (const place of wiring.places.values()) {
      learnPort(walk, place, { from, back: wiring.stepTowards(place.name, home) });
    }
  }
  speak(walk, domain, from);
}

/**
 * Sends a unicast frame from a leg and returns the legs that accept it, never the sender. There are several if the address has several
 * owners and no switch has learnt any of them.
 */
export function sendUnicast(walk: Walk, domain: Domain, from: Leg, mac: Mac): readonly Leg[] {
  const { wiring } = domain;
  const isStray = wiring?.strays.has(mac) === true;
  if (isStray) walk.hasMetStrayAddress = true;
  const takers =
    wiring !== null && (isStray || wiring.strays.has(from.mac))
      ? followFrame(walk, { domain, wiring, from, mac })
      : takersOf(walk, domain, mac);
  speak(walk, domain, from);
  return takers.filter((leg) => leg.host !== from.host || leg.link !== from.link);
}

/** Whether a bridge between two legs drops their frames, because both of its ports on the path are isolated. */
export function dropsIsolated(walk: Walk, domain: Domain, from: Leg, to: Leg): boolean {
  const ports = findIsolation(domain, from, to);
  if (ports === null) return false;
  const [first, { host, link }] = ports;
  const why = `the bridge forwards nothing from \`${first.link}\` to \`${link}\`: both ports are isolated`;
  note(walk, host, { link, decision: "drop", rule: HOP_RULE.isolated, why });
  return true;
}

/** What misconnected bonds do to a frame; null if it passes. */
export function findBondLoss(walk: Walk, domain: Domain, frame: SpreadFrame): SpreadLoss | null {
  const [spread, echo] = [askBonds(walk, domain, frame), findEchoLoss(walk, domain, frame)];
  return echo?.kind === "lost" ? echo : (spread ?? echo);
}

/** Whether they are sure to lose it. */
export function dropsSpread(walk: Walk, domain: Domain, frame: SpreadFrame): boolean {
  const loss = findBondLoss(walk, domain, frame);
  if (loss?.kind !== "lost") return false;
  const { request, reply } = walk.world.traits.words;
  const names = { "arp-request": request, "arp-reply": reply, packet: "packet", broadcast: "broadcast" };
  const cause = loss.isEchoed
    ? {
        rule: "bond echo",
        why: `${loss.why}: it learns the requester on its uplink, and drops the ${reply}`,
      }
    : { rule: "bond hash", why: `${loss.why}, and its hash puts this ${names[frame.kind]} there` };
  note(walk, loss.host, { link: loss.link, decision: "drop", ...cause });
  return true;
}

/** Why it is unknown whether they do, or null. */
export function doubtSpread(walk: Walk, domain: Domain, frame: SpreadFrame): UnknownWay | null {
  const loss = findBondLoss(walk, domain, frame);
  return loss?.kind === "unknown" ? blameBonds(walk, loss) : null;
}

function blameBonds(walk: Walk, doubt: UnknownWay | null): UnknownWay | null {
  if (doubt !== null) walk.bondDoubt = doubt.why;
  return doubt;
}

/** Why a frame's fate between two legs depends on the cables that bonds choose, or null. */
export function doubtFrame(walk: Walk, domain: Domain, from: Leg, to: Leg): UnknownWay | null {
  const ports = domain.portsBetween(from, to);
  if (ports.every(({ forks, doubt, isIsolated }) => !(forks || doubt || isIsolated)))
    return blameBonds(walk, doubtLength(walk, domain, from, to));
  return blameBonds(
    walk,
    doubtBonds(ports, walk.world.bondPorts !== undefined) ??
      doubtFirewalls(walk, ports) ??
      doubtIsolation(domain, from, to) ??
      doubtLength(walk, domain, from, to),
  );
}

/** Firewalls are asked about one path only. */
function doubtFirewalls(walk: Walk, ports: readonly PortOnWay[]): UnknownWay | null {
  const paths = listPaths(ports);
  if (paths.length === 1) return null;
  for (const { host, link } of paths.flat()) {
    if (paths.every((path) => path.some((port) => port.host === host && port.link === link))) continue;
    const { id, filter, firewall } = stateOf(walk, host).host;
    if (filter?.seesBridged || (walk.world.hasRules && firewall))
      return {
        kind: "unknown",
        why: `the firewall of \`${id}\` may see the frame on \`${link}\`, but a bond may send it another way`,
      };
  }
  return null;
}

function takersOf(walk: Walk, domain: Domain, mac: Mac): readonly Leg[] {
  const known = walk.lastSpeaker.get(domain)?.get(mac);
  return known === undefined ? (domain.byMac.get(mac) ?? []) : [known];
}

/** The domain's switches learn the port of the leg's address. */
function speak(walk: Walk, domain: Domain, leg: Leg): void {
  const speakers = walk.lastSpeaker.get(domain) ?? new Map<Mac, Leg>();
  walk.lastSpeaker.set(domain, speakers);
  if (speakers.get(leg.mac) === leg) return;
  if (speakers.has(leg.mac)) walk.version += 1;
  speakers.set(leg.mac, leg);
}

interface Frame {
  readonly domain: Domain;
  readonly wiring: Wiring;
  readonly from: Leg;
  readonly mac: Mac;
}

/** A frame's position and the neighbour it came from, which is null if it comes from a local leg. */
interface Visit {
  readonly place: SwitchPlace;
  readonly back: string | null;
}

/** Follows a frame from place to place, learning its sender. A frame to an unknown address is flooded. */
function followFrame(walk: Walk, frame: Frame): readonly Leg[] {
  const { wiring, from } = frame;
  const takers: Leg[] = [];
  const start = wiring.places.get(wiring.placeOf.get(from) ?? "");
  const open: Visit[] = start === undefined ? [] : [{ place: start, back: null }];
  for (let visit = open.pop(); visit !== undefined; visit = open.pop()) {
    const { place, back } = visit;
    learnPort(walk, place, { from, back });
    const decision = decide(walk, frame, visit);
    takers.push(...decision.takers);
    for (const name of decision.next) {
      const next = wiring.places.get(name);
      if (next !== undefined && name !== back) open.push({ place: next, back: place.name });
    }
  }
  return takers;
}

interface Decision {
  readonly takers: readonly Leg[];
  readonly next: readonly string[];
}

const NOWHERE: Decision = { takers: [], next: [] };

function decide(walk: Walk, frame: Frame, visit: Visit): Decision {
  const { place, back } = visit;
  if (place.kind === "bridge") return decideBridge(walk, frame, visit);
  const learnt = place.kind === "bond" ? undefined : portOf(walk, frame, place);
  if (learnt === undefined) {
    return {
      takers: place.legs.filter((leg) => leg.mac === frame.mac),
      next: place.edges.map((edge) => edge.to),
    };
  }
  if (typeof learnt !== "string") return { takers: [learnt], next: [] };
  return learnt === back ? NOWHERE : { takers: [], next: [learnt] };
}

/** net/bridge/br_input.c (br_handle_frame_finish), and br_device.c (br_dev_xmit) for what the host itself sends. */
function decideBridge(walk: Walk, frame: Frame, { place, back }: Visit): Decision {
  const own = place.legs.find((leg) => leg.mac === frame.mac);
  if (own !== undefined) return decideOwn(place, own, back);
  const entry = place.entries.get(frame.mac);
  if (entry?.isLocal === true) return back === null && entry.to !== null ? towards(entry.to) : NOWHERE;
  const learnt = entry?.isSticky === true ? undefined : portOf(walk, frame, place);
  if (typeof learnt === "string") return towards(learnt);
  if (entry !== undefined) return entry.to === null ? NOWHERE : towards(entry.to);
  return { takers: [], next: place.edges.map((edge) => edge.to) };
}

/**
 * The bridge accepts frames for its own address, and frames for a port's address that arrive on that port. It passes the others up too,
 * but layer 3 drops them.
 */
function decideOwn(place: SwitchPlace, own: Leg, back: string | null): Decision {
  if (back === null) {
    const edge = place.edges.find(({ port }) => port === own.port);
    return edge === undefined || own.port === null ? NOWHERE : towards(edge.to);
  }
  const incoming = place.edges.find(({ to }) => to === back)?.port;
  return own.port === null || own.port === incoming ? { takers: [own], next: [] } : NOWHERE;
}

function towards(name: string): Decision {
  return { takers: [], next: [name] };
}

/** What a place has learnt of an address in the flow: a neighbour, a leg of its own, or nothing. */
function portOf(walk: Walk, { domain, wiring, mac }: Frame, place: SwitchPlace): string | Leg | undefined {
  if (wiring.strays.has(mac)) return walk.learntPorts.get(`${place.name} ${mac}`);
  const speaker = walk.lastSpeaker.get(domain)?.get(mac);
  if (speaker === undefined) return undefined;
  return wiring.stepTowards(place.name, wiring.placeOf.get(speaker) ?? "") ?? speaker;
}

/** net/bridge/br_fdb.c, br_fdb_update: entries of the bridge itself and sticky ones stay, static ones move. */
function learnPort(
  walk: Walk,
  place: SwitchPlace,
  { from, back }: { readonly from: Leg; readonly back: string | null },
): void {
  const entry = place.entries.get(from.mac);
  const isFixed = entry !== undefined && (entry.isLocal || entry.isSticky);
  if (isFixed || (place.kind === "bridge" && back === null) || place.kind === "bond") return;
  const key = `${place.name} ${from.mac}`;
  const port = back ?? from;
  if (walk.learntPorts.get(key) === port) return;
  walk.learntPorts.set(key, port);
  walk.version += 1;
}
