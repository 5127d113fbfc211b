import {
  addressesOfLink,
  groupBy,
  grouped,
  type HostId,
  isSpareNic,
  type LinkName,
  linkOf,
  type Port,
} from "#model/index.js";
import type { Ip, Mac } from "#model/ip/index.js";
import { inBothFamilies } from "./both-families.js";
import { cableNames, cablesBelow, cablesOf, tagOf } from "./cables.js";
import type { FoundDevice, FoundFleet, FoundHost } from "./found.js";
import { deviceLinkOf, findGuestTags, type GuestTags } from "./guest-tags.js";
import { type Contact, joinPorts, type TaggedEnd } from "./join-ports.js";

/** Ports that receive each other's frames. */
export interface FoundSegment {
  readonly ports: readonly Port[];
}

/** The wiring, with its guesses and the observations that it cannot express. */
export interface FoundWiring {
  /** The largest first. */
  readonly segments: readonly FoundSegment[];
  readonly notes: readonly string[];
}

/** One link as its neighbours know it. */
interface Speaker {
  readonly host: HostId;
  readonly mac: Mac;
  /** The VLAN tag of its frames: 0 if untagged. A device gets an untagged link in each of its VLANs. */
  readonly tag: number;
  /** Several links of a host may share the MAC address: these tell which one is meant. */
  readonly ips: readonly Ip[];
  /** The cable that leads to a MAC address according to the forwarding table, or else all candidates. */
  readonly portsTo: (mac: Mac) => readonly LinkName[];
}

/**
 * Finds the segments: a host that has resolved another host's address on a link shares a wire with it. If a bridge has several cables,
 * its forwarding table shows which one leads to each host. Tunnel and guest links have no wire.
 */
export function findSegments({ hosts, devices }: Pick<FoundFleet, "hosts" | "devices">): FoundWiring {
  const guests = findGuestTags(hosts);
  const speakers = indexSpeakers(hosts, devices, guests);
  const isApart = buildApart(hosts);
  const heard = hosts
    .flatMap((host) => [...hearings(host, speakers), ...overhearings(host, speakers)])
    .filter(({ own, other }) => !isApart(own, other))
    .map(({ own, other }) => ({ own: endOf(own, other.mac), other: endOf(other, own.mac) }));
  const tagged = [...guests.ofMac].flatMap(([mac, own]) => {
    const guest = speakers.get(mac)?.find(({ tag }) => tag === 0);
    return guest === undefined ? [] : [{ own, other: endOf(guest, mac) }];
  });
  const uplinks = hosts.flatMap(usedUplinks);
  const { segments, unexplained } = joinPorts(uplinks, [...heard, ...tagged]);
  const order = new Map([...hosts, ...devices].map(({ id }, index) => [id, index]));
  const placeOf = ({ host }: Port): number => order.get(host) ?? 0;
  return {
    segments: segments
      .map((ports) => ({ ports: [...ports].sort((a, b) => placeOf(a) - placeOf(b)) }))
      .sort((a, b) => b.ports.length - a.ports.length),
    notes: [
      ...(uplinks.some((ports) => ports.length > 1) ? [say.bonds] : []),
      ...(segments.flat().some(({ vlan }) => vlan !== undefined) ? [say.vlans] : []),
      ...new Set(unexplained.map(say.otherTag)),
    ],
  };
}

function endOf({ host, tag, portsTo }: Speaker, towards: Mac): TaggedEnd {
  return { ports: portsTo(towards).map((link) => ({ host, link })), tag };
}

const say = {
  bonds: "Guessed: all ports of a bond lead to the same segment.",
  vlans: "Guessed: a port with `vlan` has that VLAN untagged, because other hosts see it with that tag.",
  otherTag: ({ own, other }: Contact): string =>
    `${own.ports[0]?.host} sees ${other.ports[0]?.host} ${tagWords(own)}, but it sends ${tagWords(other)}. Either VLANs are swapped, or a switch changes the tag, which \`segments\` cannot describe.`,
} as const;

function tagWords({ tag }: TaggedEnd): string {
  return tag === 0 ? "without a VLAN tag" : `in VLAN ${tag}`;
}

/** Maps each MAC address to the links of one host (several if VLAN links share it). An address found on two hosts maps to neither. */
function indexSpeakers(
  hosts: readonly FoundHost[],
  devices: readonly FoundDevice[],
  guests: GuestTags,
): ReadonlyMap<Mac, readonly Speaker[]> {
  const all = [
    ...hosts.flatMap((host) => host.state.links.flatMap((link) => speakerOf(host, link.name) ?? [])),
    ...devices.flatMap((device) => speakersOfDevice(device, guests)),
  ];
  const byMac = groupBy(all, ({ mac }) => mac);
  return new Map([...byMac].filter(([, speakers]) => new Set(speakers.map(({ host }) => host)).size === 1));
}

function speakersOfDevice(device: FoundDevice, guests: GuestTags): readonly Speaker[] {
  const { id, mac, addresses } = device;
  if (mac === null) return [];
  return addresses.map(({ ip, mac: own = mac }) => ({
    host: id,
    mac: own,
    tag: 0,
    ips: [ip],
    portsTo: () => [deviceLinkOf(device, ip, guests)],
  }));
}

function speakerOf(host: FoundHost, name: LinkName): Speaker | null {
  const { id, state } = host;
  const mac = linkOf(state, name)?.mac ?? null;
  const cables = cableNames(host);
  const below = cablesBelow(state, name, cables);
  if (mac === null || below.length === 0) return null;
  const portsTo = (other: Mac): readonly LinkName[] => {
    const ports = state.fdb
      .filter((entry) => entry.mac === other && entry.master !== null && !entry.isPermanent)
      .flatMap((entry) => cablesBelow(state, entry.link, cables));
    const learnt = ports.filter((port) => below.includes(port));
    if (learnt.length > 0) return learnt;
    return byUplink(host, below)[0] ?? [];
  };
  const ips = addressesOfLink(inBothFamilies(state), name).map(({ ip }) => ip);
  return { host: id, mac, tag: tagOf(state, name, cables), ips, portsTo };
}

/** Groups cables: all ports of a bond share one wire, whereas each bridge port has its own. */
function byUplink({ state }: FoundHost, cables: Iterable<LinkName>): readonly (readonly LinkName[])[] {
  return grouped(cables, (name) => {
    const master = linkOf(state, name)?.master ?? null;
    return master !== null && linkOf(state, master)?.type.kind === "bond" ? master : name;
  });
}

interface Hearing {
  readonly own: Speaker;
  readonly other: Speaker;
}

function* hearings(host: FoundHost, speakers: ReadonlyMap<Mac, readonly Speaker[]>): Iterable<Hearing> {
  const own = new Map(host.state.links.map(({ name }) => [name, speakerOf(host, name)]));
  for (const { link, ip, mac, isProxy, state } of inBothFamilies(host.state).neighbours) {
    const speaker = own.get(link) ?? null;
    const others = mac === null ? [] : (speakers.get(mac) ?? []);
    const holders = others.filter(({ ips }) => ips.includes(ip));
    const meant = holders.length > 0 ? holders : others;
    const other = meant.find(({ tag }) => tag === speaker?.tag) ?? meant[0];
    if (speaker === null || other === undefined || other.host === host.id) continue;
    if (isProxy || state === "failed" || state === "incomplete") continue;
    yield { own: speaker, other };
  }
}

/** A trunk that carries only guests has no neighbours. One sender that its bridge has learnt there, with the same tag, places it. */
function overhearings(host: FoundHost, speakers: ReadonlyMap<Mac, readonly Speaker[]>): readonly Hearing[] {
  const { id, state } = host;
  const cables = cableNames(host);
  const addressed = new Set(
    inBothFamilies(state).addresses.flatMap(({ link }) => cablesBelow(state, link, cables)),
  );
  const all = state.fdb.flatMap(({ mac, link, master, vlan, isPermanent }) => {
    const [cable] = cablesBelow(state, link, cables);
    if (master === null || isPermanent || cable === undefined || addressed.has(cable)) return [];
    const [own, tag] = [
      speakerOf(host, link),
      tagOf(state, vlan === null ? link : master, cables, vlan ?? 0),
    ];
    // A bridge that is not VLAN-aware does not record the tag, so the sender must have only one.
    const senders = speakers.get(mac)?.filter((one) => one.host !== id && one.ips.length > 0) ?? [];
    const other = vlan === null && senders.length > 1 ? undefined : senders.find((one) => one.tag === tag);
    return own === null || other === undefined ? [] : [{ cable, own: { ...own, tag }, other }];
  });
  return grouped(all, ({ cable }) => cable).map(([first]) => first);
}

/** Whether two hosts are on different cables of a third host's bridge. They then reach each other through it but share no wire. */
function buildApart(hosts: readonly FoundHost[]): (one: Speaker, other: Speaker) => boolean {
  const tables = hosts.map(({ id, state, survey }) => {
    const cables = new Set(cablesOf(state, survey).map(({ name }) => name));
    const learnt = state.fdb.filter(({ master, isPermanent, link }) => {
      return master !== null && !isPermanent && cables.has(link);
    });
    return { id, ports: new Map(learnt.map(({ mac, link }) => [mac, link])) };
  });
  const bridging = tables.filter(({ ports }) => new Set(ports.values()).size > 1);
  return (one, other) =>
    bridging.some(({ id, ports }) => {
      const [first, second] = [ports.get(one.mac), ports.get(other.mac)];
      const isThird = id !== one.host && id !== other.host;
      return isThird && first !== undefined && second !== undefined && first !== second;
    });
}

/** Cables that are plugged in and carry an address of the host, a bridge or a VLAN; those of a bond together. */
function usedUplinks(host: FoundHost): readonly (readonly Port[])[] {
  const { id, state } = host;
  const isUsed = (name: LinkName): boolean =>
    linkOf(state, name)?.hasCarrier === true && !isSpareNic(state, name);
  return byUplink(host, cableNames(host))
    .filter((names) => names.some(isUsed))
    .map((names) => names.map((link) => ({ host: id, link })));
}
